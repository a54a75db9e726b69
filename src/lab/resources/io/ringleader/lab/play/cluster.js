'use strict';
/* The cluster as a drawing. What is drawn stays, and only what changed is written again. */

const NODE_RADIUS = 30;
const RING_RADIUS = 38;
const DOT_RADIUS = 10;
const LANE_PIXELS = 12;
const LONGEST_TIMEOUT_MILLIS = 2000;
const LABELS_FROM_WIDTH = 480;
const MOST_WITH_WORDS = 5;
const ARROW = 'M-9 0H-1M-5 -4L-1 0L-5 4M3 -5V5';
const CROWN = 'M-4 2.5V-2.5L-1.7 0L0 -3.5L1.7 0L4 -2.5V2.5Z';

/** Sets an attribute or a text only if it is different, because this is much cheaper for the browser. */
function put(element, name, value) {
  const text = String(value);
  if (name === 'text') {
    if (element.textContent !== text) {
      element.textContent = text;
    }
  } else if (element.getAttribute(name) !== text) {
    element.setAttribute(name, text);
  }
}

function target(attributes, ...children) {
  return svg('g', { tabindex: 0, role: 'button', 'aria-haspopup': 'menu', ...attributes }, ...children);
}

/**
 * Nodes stand around a circle that fills the picture, and their words stand outside of it, where no link goes. If many nodes
 * share a narrow picture, there is no room outside. Then the nodes stand in rows, which leave room for the words between them.
 */
function placesOf(count, width, height) {
  const corners = Array.from({ length: count }, (_, k) => {
    const angle = -Math.PI / 2 + 2 * Math.PI * k / Math.max(2, count);
    return [Math.cos(angle), count > MOST_WITH_WORDS ? Math.min(k, count - k) : Math.sin(angle)];
  });
  const [left, right] = [Math.min(...corners.map(([x]) => x)), Math.max(...corners.map(([x]) => x))];
  const [top, bottom] = [Math.min(...corners.map(([, y]) => y)), Math.max(...corners.map(([, y]) => y))];
  const hasSides = count > MOST_WITH_WORDS && width >= LABELS_FROM_WIDTH;
  const stretchX = Math.min((width - (hasSides ? 320 : 130)) / (right - left || 1), 240);
  const stretchY = (height - 44 - (hasSides ? 44 : 84)) / (bottom - top || 1);
  return corners.map(([x, y], k) => ({
    x: width / 2 + (x - (left + right) / 2) * stretchX,
    y: 44 + (y - top) * stretchY,
    words: k === 0 ? 'top' : hasSides ? (x > -0.01 ? 'right' : 'left') : y < 0 ? 'above' : 'below',
  }));
}

class ClusterPicture {
  constructor(picture) {
    this.picture = picture;
    this.layers = ['links', 'dots', 'nodes'].map((name) => svg('g', { class: name }));
    picture.append(...this.layers);
    this.links = new Map();
    this.nodes = new Map();
    this.dots = new Map();
    this.places = new Map();
    this.layout = '';
    this.zoom = 1;
  }

  // ---- places

  /** Gives each node its place. Returns whether the nodes moved. */
  arrange(state) {
    const ids = state.nodes.map((node) => node.id);
    put(this.picture, 'data-size', ids.length > MOST_WITH_WORDS ? 'crowd' : ids.length > 3 ? 'several' : 'few');
    const width = (this.picture.clientWidth || 600) / this.zoom;
    const height = (this.picture.clientHeight || 340) / this.zoom;
    const layout = width + ' ' + height + ' ' + ids;
    if (layout === this.layout) {
      return false;
    }
    this.layout = layout;
    this.width = width;
    this.picture.setAttribute('viewBox', '0 0 ' + width + ' ' + height);
    this.places = new Map(placesOf(ids.length, width, height).map((place, k) => [ids[k], place]));
    return true;
  }

  /** A point on the way of a message, which keeps to the right, so that both directions can be told apart. */
  onTheWay(from, to, part) {
    const a = this.places.get(from);
    const b = this.places.get(to);
    if (!a || !b) {
      return null;
    }
    const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
    const [ux, uy] = [(b.x - a.x) / length, (b.y - a.y) / length];
    const along = RING_RADIUS + part * (length - 2 * RING_RADIUS);
    return { x: a.x + ux * along - uy * LANE_PIXELS, y: a.y + uy * along + ux * LANE_PIXELS, nx: -uy, ny: ux };
  }

  // ---- a new state

  /**
   * Shows messages that were in flight and are not any more: those that have arrived go to their nodes, and the others are
   * lost. Returns whether there are such messages.
   */
  depart(state, arrived, millis) {
    if (millis === 0) {
      return false;
    }
    const stay = new Set(state.messages.map((message) => message.id));
    let any = false;
    for (const [id, dot] of this.dots) {
      if (!stay.has(id)) {
        any = true;
        this.dots.delete(id);
        if (arrived.has(id)) {
          this.move(dot, 1, millis);
        } else {
          dot.group.classList.add('lost');
        }
        dot.group.removeAttribute('tabindex');
        setTimeout(() => dot.group.remove(), millis);
      }
    }
    return any;
  }

  show(state, millis) {
    const moved = this.arrange(state);
    this.showLinks(state);
    this.showNodes(state);
    this.showDots(state, moved, millis);
  }

  showLinks(state) {
    const isCut = (from, to) => state.cuts.some((cut) => cut[0] === from.id && cut[1] === to.id);
    const names = new Set();
    for (const a of state.nodes) {
      for (const b of state.nodes.filter((other) => other.id > a.id)) {
        const name = a.id + ' ' + b.id;
        names.add(name);
        if (!this.links.has(name)) {
          const link = target({ 'data-link': name }, svg('line', { class: 'reach' }), svg('line', { class: 'way' }),
            svg('path', { class: 'cross' }));
          this.links.set(name, link);
          this.layers[0].append(link);
        }
        this.drawLink(this.links.get(name), this.places.get(a.id), this.places.get(b.id), isCut(a, b), isCut(b, a), name);
      }
    }
    removeOthers(this.links, names);
  }

  /** A link that is cut in one direction shows an arrow that runs into a wall. */
  drawLink(link, a, b, isCutThere, isCutBack, name) {
    const isOneWay = isCutThere !== isCutBack;
    put(link, 'class', 'link' + (isOneWay ? ' cut one-way' : isCutThere ? ' cut' : ''));
    put(link, 'aria-label', 'Link between nodes ' + name.replace(' ', ' and ') + (isOneWay ? ', cut in one direction' : isCutThere ? ', cut' : ''));
    for (const line of link.querySelectorAll('line')) {
      put(line, 'x1', a.x);
      put(line, 'y1', a.y);
      put(line, 'x2', b.x);
      put(line, 'y2', b.y);
    }
    const turn = isOneWay ? Math.atan2(b.y - a.y, b.x - a.x) * 180 / Math.PI + (isCutBack ? 180 : 0) : 0;
    put(link.lastChild, 'd', isOneWay ? ARROW : CROSS);
    put(link.lastChild, 'transform', 'translate(' + (a.x + b.x) / 2 + ' ' + (a.y + b.y) / 2 + ') rotate(' + turn + ')'
      + (isOneWay ? ' translate(0 ' + LANE_PIXELS + ')' : '') + ' scale(2)');
  }

  // ---- nodes

  showNodes(state) {
    for (const node of state.nodes) {
      if (!this.nodes.has(node.id)) {
        const group = target({ 'data-node': node.id },
          svg('circle', { class: 'reach', r: RING_RADIUS + 6 }),
          svg('circle', { class: 'track', r: RING_RADIUS }),
          svg('circle', { class: 'ring', r: RING_RADIUS, pathLength: 100, transform: 'rotate(-90)' }),
          svg('circle', { class: 'body', r: NODE_RADIUS }),
          svg('path', { class: 'crown', d: CROWN, transform: 'translate(0 -15) scale(2)' }),
          svg('text', { class: 'number' }, String(node.id)),
          svg('text', { class: 'role' }), svg('text', { class: 'facts' }));
        this.nodes.set(node.id, group);
        this.layers[2].append(group);
      }
      this.drawNode(this.nodes.get(node.id), node, state);
    }
    removeOthers(this.nodes, new Set(state.nodes.map((node) => node.id)));
  }

  drawNode(group, node, state) {
    const place = this.places.get(node.id);
    const role = node.up ? roleName(node.role) : 'down';
    const left = Math.max(0, Math.min(1, (node.timeoutMillis - state.millis) / LONGEST_TIMEOUT_MILLIS));
    const waits = node.up && role !== 'leader' && node.timeoutMillis > 0;
    const facts = ['term ' + node.term, node.vote ? 'voted for ' + node.vote : '', node.waitingWrites ? node.waitingWrites + ' unwritten' : '']
      .filter((fact) => fact).join(', ');
    put(group, 'class', 'node ' + role + ' ' + termClass(node.term));
    put(group, 'transform', 'translate(' + place.x + ' ' + place.y + ')');
    put(group, 'aria-label', 'Node ' + node.id + ', ' + role + ', ' + facts);
    put(group.querySelector('.ring'), 'stroke-dasharray', (waits ? Math.round(100 * left) : 0) + ' 100');
    put(group.querySelector('.number'), 'y', role === 'leader' ? 14 : 8);
    const isCrowded = state.nodes.length > (this.width < LABELS_FROM_WIDTH ? 4 : MOST_WITH_WORDS);
    const words = { top: [RING_RADIUS + 10, state.nodes.length > 3 ? -24 : -4, 'start'], right: [RING_RADIUS + 10, -4, 'start'], left: [-RING_RADIUS - 10, -4, 'end'],
      above: [0, -RING_RADIUS - 25, 'middle'], below: [0, RING_RADIUS + 18, 'middle'] }[place.words];
    const isTooLong = this.width < LABELS_FROM_WIDTH && node.waitingWrites > 0; // a phone has room for two facts
    const shown = isCrowded ? 'term ' + node.term : isTooLong ? facts.replace(/, voted for \d+/, '') : facts;
    [['.role', role, 0], ['.facts', shown, 17]].forEach(([selector, text, down]) => {
      const element = group.querySelector(selector);
      put(element, 'text', text);
      put(element, 'x', words[0]);
      put(element, 'y', words[1] + down);
      put(element, 'text-anchor', words[2]);
    });
  }

  // ---- messages

  showDots(state, moved, millis) {
    const lanes = new Map();
    for (const message of state.messages) {
      const lane = message.from + '>' + message.to;
      lanes.set(lane, [...(lanes.get(lane) || []), message]);
    }
    const labelled = this.width >= LABELS_FROM_WIDTH && state.messages.length <= 8 && state.nodes.length <= MOST_WITH_WORDS;
    for (const lane of lanes.values()) {
      lane.forEach((message, k) => {
        // the message that was sent first is in front
        const part = lane.length === 1 ? 0.5 : 0.7 - 0.5 * k / (lane.length - 1);
        let dot = this.dots.get(message.id);
        const isNew = !dot;
        if (isNew) {
          dot = this.newDot(message);
          this.dots.set(message.id, dot);
        }
        if (isNew || dot.part !== part || moved) {
          this.move(dot, part, moved && !isNew ? 0 : millis);
        }
        put(dot.group.lastChild, 'visibility', labelled && lane.length === 1 && !message.type.startsWith('Heartbeat') ? 'visible' : 'hidden');
      });
    }
    for (const [id, dot] of this.dots) {
      if (!state.messages.some((message) => message.id === id)) {
        dot.group.remove();
        this.dots.delete(id);
      }
    }
  }

  newDot(message) {
    const way = this.onTheWay(message.from, message.to, 0) || { nx: 0, ny: 0 };
    const anchor = way.nx > 0.4 ? 'start' : way.nx < -0.4 ? 'end' : 'middle';
    const label = labelOf(message);
    const group = target({
      class: 'dot ' + termClass(termOf(message)) + (isRefusal(message) ? ' refusal' : '') + (/Heartbeat/.test(message.type) ? ' heartbeat' : ''),
      'data-message': message.id, 'aria-label': 'Message from node ' + message.from + ' to node ' + message.to + ': ' + label,
    }, svg('circle', { class: 'reach', r: 2 * DOT_RADIUS }), svg('circle', { class: 'body', r: DOT_RADIUS }),
    svg('path', { class: 'sign-of', d: signOf(message) }),
    svg('text', { x: way.nx * 18, y: way.ny * 20 + 4, 'text-anchor': anchor }, label));
    this.layers[1].append(group);
    return { message, group, part: 0 };
  }

  move(dot, part, millis) {
    const { from, to } = dot.message;
    const [before, after] = [this.onTheWay(from, to, dot.part), this.onTheWay(from, to, part)];
    dot.part = part;
    if (before && after) {
      const css = ({ x, y }) => 'translate(' + x + 'px,' + y + 'px)';
      dot.group.getAnimations().forEach((animation) => animation.cancel());
      dot.group.style.transform = css(after);
      if (millis > 0) {
        dot.group.animate([{ transform: css(before) }, { transform: css(after) }], { duration: millis, easing: 'ease-in-out' });
      }
    }
  }
}

function removeOthers(elements, names) {
  for (const [name, element] of elements) {
    if (!names.has(name)) {
      element.remove();
      elements.delete(name);
    }
  }
}
