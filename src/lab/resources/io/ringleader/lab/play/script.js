'use strict';
/* The lines of the script with the trace of the current one, and the place to type a line. */

class ScriptPanel {
  constructor(app) {
    this.app = app;
    this.list = element('lines');
    this.input = element('line');
    this.choices = element('choices');
    this.shown = []; // the step that each item shows
    this.current = null;
    this.chosen = -1;
    this.list.addEventListener('click', (click) => {
      const item = click.target.closest('li');
      if (item) {
        app.goTo([...this.list.children].indexOf(item) + 1);
      }
    });
    this.list.addEventListener('keydown', (key) => {
      const way = { ArrowUp: -1, ArrowDown: 1 }[key.key];
      if (way) {
        key.preventDefault();
        app.goTo(app.session.at + way);
      }
    });
    element('prompt').addEventListener('submit', (submit) => {
      submit.preventDefault();
      this.enter();
    });
    this.input.addEventListener('input', () => this.complete());
    this.input.addEventListener('focus', () => this.complete());
    this.input.addEventListener('blur', () => this.close());
    this.input.addEventListener('keydown', (key) => this.onKey(key));
    this.choices.addEventListener('pointerdown', (press) => {
      press.preventDefault(); // the input keeps the focus
      const choice = press.target.closest('li');
      if (choice) {
        this.take(choice);
      }
    });
  }

  /** Only items whose steps have changed are made again. */
  show(session) {
    const { steps, at } = session;
    let same = 0;
    while (same < steps.length && this.shown[same] === steps[same].line) {
      same++;
    }
    while (this.list.children.length > same) {
      this.list.lastChild.remove();
    }
    this.shown.length = same;
    for (const { line } of steps.slice(same)) {
      this.list.append(html('li', { title: inWords(line) }, html('code', {}, line)));
      this.shown.push(line);
    }
    const current = at > 0 ? this.list.children[at - 1] : null;
    if (this.current && this.current !== current) {
      this.current.removeAttribute('aria-current');
      this.current.querySelector('pre')?.remove();
    }
    this.current = current;
    put(this.list, 'data-later', steps.length > at ? 'yes' : 'no');
    if (current) {
      this.showTrace(current, session.answer.trace);
    }
  }

  showTrace(item, trace) {
    item.setAttribute('aria-current', 'step');
    const text = trace.join('\n');
    const old = item.querySelector('pre');
    if ((old ? old.textContent : '') !== text) {
      old?.remove();
      if (text) {
        item.append(html('pre', {}, text));
      }
    }
    const top = item.offsetTop;
    if (top < this.list.scrollTop || top + item.offsetHeight > this.list.scrollTop + this.list.clientHeight) {
      // The list scrolls to the beginning of a line, so that its first line is whole.
      const least = top + item.offsetHeight - this.list.clientHeight;
      this.list.scrollTop = [...this.list.children].find((each) => each === item || each.offsetTop >= least).offsetTop;
    }
  }

  // ---- typing

  enter() {
    const line = this.input.value.trim();
    if (line) {
      const answer = this.app.act(line);
      this.input.setAttribute('aria-invalid', String(Boolean(answer.error)));
      if (!answer.error) {
        this.input.value = '';
      }
      this.close();
    }
  }

  complete() {
    const found = completions(this.input.value, this.app.session.state);
    this.chosen = -1;
    this.choices.replaceChildren(...found.map(([line, why], k) => html('li',
      { role: 'option', id: 'choice' + k, 'data-choice': line }, html('code', {}, line), html('span', {}, why))));
    this.choices.hidden = found.length === 0;
    this.input.setAttribute('aria-expanded', String(found.length > 0));
    this.input.removeAttribute('aria-activedescendant');
  }

  close() {
    this.choices.hidden = true;
    this.input.setAttribute('aria-expanded', 'false');
  }

  take(choice) {
    const line = choice.dataset.choice;
    const follows = (COMMANDS[line] || [''])[0];
    this.input.value = line + (follows || !COMMANDS[line] ? ' ' : '');
    this.complete();
  }

  onKey(key) {
    const all = [...this.choices.children];
    const way = { ArrowDown: 1, ArrowUp: -1 }[key.key];
    if (way && !this.choices.hidden) {
      key.preventDefault();
      this.chosen = (this.chosen + way + all.length + (this.chosen < 0 && way < 0 ? 1 : 0)) % all.length;
      all.forEach((choice, k) => choice.setAttribute('aria-selected', String(k === this.chosen)));
      all[this.chosen].scrollIntoView({ block: 'nearest' });
      this.input.setAttribute('aria-activedescendant', 'choice' + this.chosen);
    } else if ((key.key === 'Enter' && this.chosen >= 0 || key.key === 'Tab' && this.input.value.trim() && !key.shiftKey) && !this.choices.hidden) {
      key.preventDefault();
      this.take(all[Math.max(0, this.chosen)]);
    } else if (key.key === 'Escape') {
      this.close();
    }
  }
}
