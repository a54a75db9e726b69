'use strict';
/* What leaves the page: links, the challenge of a solved level, and the view for a lecture or another page. */

/** The page shows only the picture and the controls if its address has this query. */
const STAGE_QUERY = '?stage';

const IS_FILE = location.protocol === 'file:';

/** The address at which this page was opened, with another query and fragment. */
function linkTo(fragment, query = '') {
  return location.href.replace(/[?#].*/, '') + query + fragment;
}

/** Links to the README in the repository, or in the clone if the page lies in one. */
function linkToProject() {
  const clone = /^(.*\/)(docs\/play|target\/play\/index)\.html$/.exec(location.pathname)?.[1];
  const root = document.body.dataset.repository || clone;
  if (root) {
    element('project').href = root + 'README.md';
  }
}

/** The text to send to others, and the link to the unsolved level. The link names the level, but not its missing rule. */
function challengeOf(level, steps) {
  return ['I made Raft ' + level.feat + ' in ' + stepsInWords(steps) + '. Can you?', linkTo('#challenge/' + level.name + '/' + steps)];
}

function stepsInWords(steps) {
  return steps + (steps === 1 ? ' step' : ' steps');
}

function embedCode(fragment) {
  return html('iframe', { src: linkTo(fragment, STAGE_QUERY), title: 'Play with Raft', width: '100%', height: 640 }).outerHTML;
}

/** Copies a text that links to this page, and warns if the link works only on this computer. */
function copyLink(button, text) {
  element('only-here').hidden = !IS_FILE;
  element('only-here').scrollIntoView({ block: 'nearest' });
  copy(button, text);
}

/** Copies the text, and says in the button whether that has worked. */
async function copy(button, text) {
  const words = button.dataset.words ||= button.textContent;
  let isCopied = true;
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    // Browsers have no navigator.clipboard for a page from a plain http server, but they copy what is selected.
    const field = html('textarea', { class: 'unseen', readonly: '' }, text);
    button.after(field);
    field.select();
    isCopied = document.execCommand('copy');
    field.remove();
    button.focus();
  }
  button.textContent = isCopied ? 'Copied' : 'The browser does not allow it';
  setTimeout(() => { button.textContent = words; }, 1500);
}
