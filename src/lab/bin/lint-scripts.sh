#!/usr/bin/env bash
# Runs the usual linter on each script that release 0.6.0 did not have, and the type checker on such Python outside src/test.
# It checks PHP and Ruby only in docs and src/test. It installs a linter when a script needs it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

added=$(git diff --name-only --find-renames --diff-filter=A dc3a17da && git ls-files --others --exclude-standard)
shell=() python=() javascript=() php=() ruby=()
while read -r file; do
    [[ -f $file ]] || continue
    case "$file $(sed -n '1{/^#!/p};q' "$file")" in
        *'.sh '* | *'#!'*[/\ ]sh* | *'#!'*bash*) shell+=("$file") ;;
        *'.py '* | *'#!'*python*) python+=("$file") ;;
        *'.js '* | *.[cm]'js '* | *'#!'*node*) javascript+=("$file") ;;
        docs/*'.php '* | src/test/*'.php '*) php+=("$file") ;;
        docs/*'.rb '* | src/test/*'.rb '*) ruby+=("$file") ;;
    esac
done <<<"$added"

if ((${#shell[@]})); then
    src/lab/bin/install.sh shellcheck
    shellcheck --external-sources "${shell[@]}"
fi
if ((${#python[@]})); then
    src/lab/bin/install.sh flake8 mypy
    flake8 --max-line-length 140 "${python[@]}"
    for file in "${python[@]}"; do # one by one, because scripts in two folders may have the same name
        [[ $file == src/test/* ]] || mypy --strict --follow-imports=silent --no-error-summary --cache-dir target/mypy "$file"
    done
fi
if ((${#javascript[@]})); then
    src/lab/bin/install.sh node
    npm install --loglevel=error --no-audit --no-fund --prefix target/eslint eslint@10.17.0 @eslint/js@10.0.1 globals@17.16.0 >/dev/null
    NODE_PATH=target/eslint/node_modules target/eslint/node_modules/.bin/eslint --config .ci/eslint.config.cjs "${javascript[@]}"
fi
if ((${#php[@]})); then
    src/lab/bin/install.sh phpcs
    phpcs -q --standard=PSR12 "${php[@]}"
fi
if ((${#ruby[@]})); then
    src/lab/bin/install.sh rubocop
    rubocop --config .ci/rubocop.yml --cache false --format quiet "${ruby[@]}"
fi
echo "The linters accept ${#shell[@]} shell, ${#python[@]} Python, ${#php[@]} PHP, ${#ruby[@]} Ruby and ${#javascript[@]} JavaScript files."
