'use strict';
/* The log of a replica, and the logs of a partition as Figure 7 of the paper draws them. */

/** The pixels before the first column, for the names of the rows. */
const LOG_MARGIN = 48;
/** The pixels that a digit of an index needs, including its share of the gap to the next index. */
const DIGIT_PIXELS = 7.5;

class Replica {
  constructor() {
    this.term = 0;
    this.vote = 0;
    this.role = 'follower';
    this.leader = 0;
    this.commit = 0;
    this.applied = 0;
    this.durable = 0;
    this.snapshot = 0;
    this.last = 0;
    this.runs = []; // [from, to, term], ascending, without gaps
  }

  copy() {
    const copy = Object.assign(new Replica(), this);
    copy.runs = this.runs.map((run) => run.slice());
    return copy;
  }

  keepUpTo(index) {
    while (this.runs.length > 0 && this.runs[this.runs.length - 1][0] > index) {
      this.runs.pop();
    }
    if (this.runs.length > 0) {
      const last = this.runs[this.runs.length - 1];
      last[1] = Math.min(last[1], index);
    }
    this.last = Math.min(this.last, index);
    this.durable = Math.min(this.durable, index);
  }

  append(from, to, term) {
    this.keepUpTo(from - 1);
    const last = this.runs[this.runs.length - 1];
    if (last && last[2] === term && last[1] === from - 1) {
      last[1] = to;
    } else {
      this.runs.push([from, to, term]);
    }
    this.last = to;
  }

  termAt(index) {
    for (let i = this.runs.length - 1; i >= 0; i--) {
      if (this.runs[i][0] <= index) {
        return index <= this.runs[i][1] ? this.runs[i][2] : 0;
      }
    }
    return 0;
  }

  /** What the cell of an entry says. */
  label(index) {
    return String(this.termAt(index) || '·');
  }

  install(index, term) {
    if (this.termAt(index) !== term) {
      this.keepUpTo(0);
      this.last = index;
      this.durable = index;
    }
    this.snapshot = index;
    this.commit = Math.max(this.commit, index);
    this.applied = Math.max(this.applied, index);
  }

  recover(event) {
    this.term = event.term;
    this.vote = event.vote;
    this.role = 'follower';
    this.leader = 0;
    this.keepUpTo(event.lastIndex);
    this.last = event.lastIndex;
    this.durable = event.lastIndex;
    this.snapshot = event.snapshotIndex;
    this.commit = event.snapshotIndex;
    this.applied = event.snapshotIndex;
  }
}

/**
 * The same index is the same column.
 *
 * @param shown node, its replica, and whether it is up
 * @param columns at most so many, the last ones
 */
function drawLogs(picture, shown, width, columns, noun = 'node') {
  const last = Math.max(1, ...shown.map(({ replica }) => replica.last));
  const first = Math.max(1, last - columns + 1);
  const step = (width - LOG_MARGIN) / columns;
  const row = 26;
  picture.setAttribute('viewBox', '0 0 ' + width + ' ' + (20 + row * shown.length));
  const group = svg('g', {}, svg('text', { class: 'of-row', x: 0, y: 11 }, 'index'));
  for (const index of labelledIndexes(first, last, step)) {
    group.append(svg('text', { class: 'index', x: LOG_MARGIN + (index - first + 0.5) * step, y: 11 }, String(index)));
  }
  shown.forEach(({ node, replica, up }, k) => {
    const y = 18 + k * row;
    group.append(svg('text', { class: 'of-row', x: 0, y: y + 14 }, noun + ' ' + node));
    for (let index = Math.max(first, replica.runs.length ? replica.runs[0][0] : first); index <= replica.last; index++) {
      group.append(logCell(replica, index, LOG_MARGIN + (index - first) * step, y, step, up));
    }
    if (replica.last < first && first > 1) {
      group.append(svg('text', { class: 'ends', x: LOG_MARGIN + 4, y: y + 14 }, '← ends at ' + replica.last));
    }
    if (replica.snapshot >= first) {
      const x = LOG_MARGIN + (replica.snapshot - first + 1) * step;
      group.append(svg('path', { class: 'snapshot-mark', d: 'M' + x + ' ' + (y - 2) + 'v' + row }));
    }
  });
  picture.replaceChildren(group);
}

/** If an index is wider than its column, only every second or fifth column gets one, and the columns at the edges get none. */
function labelledIndexes(first, last, step) {
  const needed = Math.ceil(String(last).length * DIGIT_PIXELS / step);
  const every = [1, 2, 5].find((columns) => columns >= needed) ?? 10;
  const edge = Math.floor(needed / 2);
  const all = Array.from({ length: last - first + 1 }, (_, k) => first + k);
  return all.filter((index) => index % every === 0 && index >= first + edge && index <= last - edge);
}

function logCell(replica, index, x, y, step, up) {
  const term = replica.termAt(index);
  const classes = 'entry ' + termClass(term) + (index <= replica.commit ? ' committed' : '')
    + (index <= replica.durable ? ' durable' : '') + (up ? '' : ' down');
  return svg('g', { class: classes, 'data-index': index },
    svg('rect', { x: x + 1, y, width: step - 2, height: 20, rx: 3 }),
    svg('text', { x: x + step / 2, y: y + 14 }, replica.label(index)),
    index <= replica.durable ? svg('path', { class: 'floor', d: 'M' + (x + 3) + ' ' + (y + 22.5) + 'h' + (step - 6) }) : null);
}
