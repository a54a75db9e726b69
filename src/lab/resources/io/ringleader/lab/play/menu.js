'use strict';
/* The menu of a node, a link or a message. Each item is a line of the script. */

class Menu {
  /** @param onLine called with the line of the chosen item, onOpen and onClose when the menu opens and closes */
  constructor(onLine, onOpen, onClose) {
    this.box = element('menu');
    this.onOpen = onOpen;
    this.onClose = onClose;
    this.opener = null;
    this.box.addEventListener('click', (click) => {
      const item = click.target.closest('[data-line]');
      if (item) {
        this.close();
        onLine(item.dataset.line);
      } else if (click.target.closest('.close')) {
        this.close();
      }
    });
    this.box.addEventListener('keydown', (key) => this.onKey(key));
    document.addEventListener('pointerdown', (press) => {
      if (!this.box.hidden && !this.box.contains(press.target)) {
        this.close();
      }
    });
  }

  get isOpen() {
    return !this.box.hidden;
  }

  /** @param content title, text, and items: [words, line] */
  open(opener, { title, text, items }) {
    this.opener = opener;
    this.box.replaceChildren(
      html('button', { class: 'close', 'aria-label': 'Close' }, '✕'), html('h3', {}, title), html('p', {}, ...[text].flat()),
      ...items.map(([words, line]) => html('button', { role: 'menuitem', 'data-line': line }, html('span', {}, words), html('code', {}, line))));
    this.box.hidden = false;
    this.place(opener.getBoundingClientRect());
    (this.box.querySelector('[data-line]') || this.box.querySelector('button')).focus({ preventScroll: true });
    this.onOpen();
  }

  /** Beside what was chosen, but within the window. On a phone, the style puts it at the bottom. */
  place(beside) {
    const { offsetWidth: width, offsetHeight: height } = this.box;
    const x = beside.right + 8 + width < innerWidth ? beside.right + 8 : beside.left - 8 - width;
    this.box.style.left = Math.max(8, Math.min(x, innerWidth - width - 8)) + 'px';
    this.box.style.top = Math.max(8, Math.min(beside.top, innerHeight - height - 8)) + 'px';
  }

  close() {
    if (this.isOpen) {
      const hadFocus = this.box.contains(document.activeElement);
      this.box.hidden = true;
      if (hadFocus && this.opener.isConnected) {
        this.opener.focus({ preventScroll: true });
      }
      this.onClose();
    }
  }

  onKey(key) {
    const items = [...this.box.querySelectorAll('[data-line]')];
    const way = { ArrowDown: 1, ArrowUp: -1 }[key.key];
    if (way && items.length > 0) {
      key.preventDefault();
      items[(items.indexOf(document.activeElement) + way + items.length) % items.length].focus();
    } else if (key.key === 'Escape' || key.key === 'Tab') {
      key.preventDefault();
      this.close();
    }
    key.stopPropagation();
  }
}

function menuOfNode(node, state) {
  const n = node.id;
  const { last } = node;
  if (!node.up) {
    return { title: 'Node ' + n + ' is down', text: 'Its disk still has ' + last + ' entries, term ' + node.term + ' and its vote.',
      items: [['Restart it', 'restart ' + n], ['Lose it with its disk', 'destroy ' + n]] };
  }
  const leads = node.role === 'LEADER';
  const others = state.nodes.filter((other) => other.id !== n && other.up);
  const isCut = state.cuts.some((cut) => cut.includes(n));
  return {
    title: 'Node ' + n + ', ' + roleName(node.role) + ' in term ' + node.term,
    text: explained('Its log ends at entry ' + last + '. It has committed ' + node.commit + ' and applied ' + node.applied + '.'),
    items: [
      ['Crash it', 'crash ' + n],
      leads ? ['Write a value', 'propose ' + n + ' ' + nextValue(state)] : ['Its election timeout expires', 'timeout ' + n],
      leads ? ['Send heartbeats', 'heartbeat ' + n] : null,
      isCut ? ['Heal all links', 'heal'] : ['Cut all its links', 'isolate ' + n],
      leads && others.length > 0 ? ['Hand over to node ' + others[0].id, 'transfer ' + n + ' ' + others[0].id] : null,
      ['Read here', 'read ' + n],
      node.applied > node.base.index ? ['Take a snapshot', 'snapshot ' + n] : null,
      node.waitingWrites > 0 ? ['One write reaches the disk', 'disk ' + n + ' 1'] : ['Make its disk wait', 'disk ' + n + ' manual'],
      node.waitingWrites > 0 ? ['All writes reach the disk', 'disk ' + n + ' auto'] : null,
    ].filter((item) => item),
  };
}

function menuOfLink(a, b, state) {
  const cuts = state.cuts.filter((cut) => cut.includes(a) && cut.includes(b));
  const items = [...(cuts.length > 0 ? [['Heal it', 'heal ' + a + ' ' + b]] : []), ...(cuts.length < 2 ? [['Cut it', 'cut ' + a + ' ' + b]] : [])];
  for (const [from, to] of [[a, b], [b, a]]) {
    if (cuts.length === 0) {
      items.push(['Cut only from ' + from + ' to ' + to, 'cut ' + from + ' ' + to + ' one-way']);
    }
    if (state.messages.some((message) => message.from === from && message.to === to)) {
      items.push(['Deliver all from ' + from + ' to ' + to, 'deliver ' + from + ' ' + to], ['Lose all from ' + from + ' to ' + to, 'drop ' + from + ' ' + to]);
    }
  }
  return { title: 'The link between nodes ' + a + ' and ' + b,
    text: cuts.length === 2 ? 'The link is cut. Messages between these nodes are lost.'
      : cuts.length === 1 ? 'Messages from node ' + cuts[0][0] + ' to node ' + cuts[0][1] + ' are lost. In the other direction, they arrive.'
        : 'If you cut it, its messages are lost.', items };
}

function menuOfMessage(message, state) {
  const name = nameOf(message, state.messages);
  return {
    title: message.type + ' from ' + message.from + ' to ' + message.to,
    text: [...explained(sentenceOf(message)), html('code', {}, message.text)],
    items: [['Deliver it', 'deliver ' + name], ['Lose it', 'drop ' + name], ['Send it twice', 'duplicate ' + name]],
  };
}

/** The value after the newest ones in the logs: a, b, ..., z, a2, b2, ... */
function nextValue(state) {
  const numbers = state.nodes.flatMap((node) => node.log).map((entry) => /^([a-z])(\d*)$/.exec(entry.text))
    .filter((value) => value).map(([, letter, round]) => 26 * (Number(round || 1) - 1) + letter.charCodeAt(0) - 97);
  const next = Math.max(-1, ...numbers) + 1;
  return String.fromCharCode(97 + next % 26) + (next < 26 ? '' : Math.floor(next / 26) + 1);
}
