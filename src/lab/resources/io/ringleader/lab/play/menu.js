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
  const items = actionsOfNode(node, state);
  if (!node.up) {
    return { title: 'Node ' + node.id + ' is down', text: 'Its disk still has ' + node.last + ' entries, term ' + node.term + ' and its vote.', items };
  }
  return {
    title: 'Node ' + node.id + ', ' + roleName(node.role) + ' in term ' + node.term,
    text: explained('Its log ends at entry ' + node.last + '. It has committed ' + node.commit + ' and applied ' + node.applied + '.'),
    items,
  };
}

function menuOfLink(a, b, state) {
  const cuts = cutsBetween(a, b, state);
  return { title: 'The link between nodes ' + a + ' and ' + b,
    text: cuts.length === 2 ? 'The link is cut. Messages between these nodes are lost.'
      : cuts.length === 1 ? 'Messages from node ' + cuts[0][0] + ' to node ' + cuts[0][1] + ' are lost. In the other direction, they arrive.'
        : 'If you cut it, its messages are lost.',
    items: actionsOfLink(a, b, state) };
}

function menuOfMessage(message, state) {
  return {
    title: message.type + ' from ' + message.from + ' to ' + message.to,
    text: [...explained(sentenceOf(message)), html('code', {}, message.text)],
    items: actionsOfMessage(message, state),
  };
}
