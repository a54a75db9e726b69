// The recommended rules of ESLint, for scripts of Node.js and of browsers.
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  js.configs.recommended,
  { languageOptions: { globals: { ...globals.node, ...globals.browser } } },
  // The scripts of a page are no modules. They share their top-level names, and list them in the comments "global" and "exported".
  { files: ["src/*/resources/**/*.js"], languageOptions: { sourceType: "script" } },
];
