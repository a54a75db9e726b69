'use strict';
/* Commands per second and their latency, from the histograms that the nodes tell. */

const SECONDS = 120;
const HOUR_SECONDS = 3600;
/** The points of the last hour, as the nodes remember them. */
const STEP_SECONDS = 10;
/** Upper bounds in milliseconds, as in the metrics. */
const BOUNDS = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000];

class Traffic {
  constructor(cluster) {
    this.cluster = cluster;
    this.before = new Map(); // node to the histograms of the last look
    this.points = []; // { at, reads, writes, p99 }, oldest first
    this.steps = new Map(); // beginning of a step of the last hour to its { reads, writes }, commands by duration
    this.past = new Map(); // the same, but only the commands from before the page was opened
    this.remembered = new Set(); // the nodes whose past is in these maps
    this.seconds = SECONDS;
  }

  add(steps, at, reads, writes) {
    const begin = at - at % (STEP_SECONDS * 1000);
    const step = steps.get(begin) || { reads: BOUNDS.concat(0).map(() => 0), writes: BOUNDS.concat(0).map(() => 0) };
    reads.forEach((count, k) => { step.reads[k] += count; });
    writes.forEach((count, k) => { step.writes[k] += count; });
    steps.set(begin, step);
  }

  /** The points to draw: steps for the last hour. For two minutes: steps until the page was opened, and then each second. */
  shown(now) {
    const begin = now - this.seconds * 1000;
    return this.seconds === SECONDS ? [...flatSteps(this.past, begin, this.points[0].at), ...this.points] : flatSteps(this.steps, begin, now);
  }

  /** Once a second. */
  look(now) {
    const sums = { reads: BOUNDS.concat(0).map(() => 0), writes: BOUNDS.concat(0).map(() => 0) };
    let seconds = 0;
    let local = 0; // reads per second that needed no message
    for (const node of this.cluster.nodes.values()) {
      const state = node.state;
      if (node.past && !this.remembered.has(node.id)) {
        this.remembered.add(node.id);
        for (const steps of [this.steps, this.past]) {
          node.past.forEach((step) => this.add(steps, step.at, step.reads, step.writes));
        }
      }
      if (!state || !node.up) {
        this.before.delete(node.id);
        continue;
      }
      const before = this.before.get(node.id);
      this.before.set(node.id, state);
      if (before && state.wallMillis > before.wallMillis) {
        seconds = (state.wallMillis - before.wallMillis) / 1000;
        const [reads, writes] = ['reads', 'writes'].map((kind) => state[kind].counts.map((count, k) => Math.max(0, count - before[kind].counts[k])));
        this.add(this.steps, now, reads, writes);
        local += Math.max(0, state.localReads - before.localReads || 0) / seconds;
        reads.forEach((count, k) => { sums.reads[k] += count / seconds; });
        writes.forEach((count, k) => { sums.writes[k] += count / seconds; });
      }
    }
    if (seconds === 0 && this.points.length === 0) { // a rate needs two looks
      return;
    }
    this.points.push({ ...point(now, sums.reads, sums.writes), local });
    while (this.points[0].at < now - SECONDS * 1000) {
      this.points.shift();
    }
    this.steps.delete([...this.steps.keys()].find((begin) => begin < now - HOUR_SECONDS * 1000 - STEP_SECONDS * 1000));
  }

  draw(now) {
    const last = this.points[this.points.length - 1];
    if (!last) { // the page has just been opened
      return;
    }
    const local = last.local > 0 ? ', ' + Math.round(100 * last.local / Math.max(last.local, last.reads)) + ' % local' : '';
    document.getElementById('rates').replaceChildren(
      html('span', { class: 'reads' }, short(last.reads) + ' reads/s' + local), html('span', { class: 'writes' }, short(last.writes) + ' writes/s'),
      html('span', { class: 'latency' }, last.p99 === null ? 'idle' : 'p99 ' + milliseconds(last.p99)));
    const picture = document.getElementById('chart');
    const width = Math.max(280, picture.clientWidth);
    picture.setAttribute('viewBox', '0 0 ' + width + ' 186');
    const x = (at) => width - (now - at) / (this.seconds * 1000) * width;
    const points = this.shown(now);
    const most = Math.max(10, ...points.map((point) => point.reads + point.writes));
    const y = (rate) => 108 - rate / most * 94;
    const line = (value) => points.map((point) => x(point.at).toFixed(1) + ' ' + value(point).toFixed(1)).join('L');
    const area = (top, bottom) => 'M' + line(top) + 'L'
      + [...points].reverse().map((point) => x(point.at).toFixed(1) + ' ' + bottom(point).toFixed(1)).join('L') + 'Z';
    const slowest = Math.max(1, ...points.map((point) => point.p99 || 0));
    const lower = (value) => 164 - Math.log10(1 + 9 * value / slowest) * 34;
    const marks = this.cluster.events.filter((event) => ['down', 'leader', 'up'].includes(event.kind) && x(event.at) > 0)
      .map((event) => svg('path', { class: 'mark ' + event.kind, d: 'M' + x(event.at) + ' 15V110m0 19V166' }, // not through the labels
        svg('title', {}, event.text)));
    picture.replaceChildren(...timeAxis(now, this.seconds, x, width), ...marks,
      svg('path', { class: 'area reads', d: area((point) => y(point.reads + point.writes), (point) => y(point.writes)) }),
      svg('path', { class: 'area writes', d: area((point) => y(point.writes), () => 108) }),
      svg('path', { class: 'line latency', d: 'M' + line((point) => lower(point.p99 || 0)) }),
      svg('text', { x: 0, y: 10 }, short(most) + '/s'), svg('text', { x: 0, y: 124 }, 'p99 up to ' + milliseconds(slowest)));
  }
}

/** Two points for each step between these times, so that a step is drawn as a bar. */
function flatSteps(steps, begin, end) {
  const points = [];
  for (let at = begin - begin % (STEP_SECONDS * 1000); at < end; at += STEP_SECONDS * 1000) {
    const until = Math.min(end, at + STEP_SECONDS * 1000);
    const rates = (counts) => counts.map((count) => count / Math.max(1, (until - at) / 1000));
    const { reads, writes } = steps.get(at) || { reads: [0], writes: [0] };
    points.push(...[at, until].map((when) => point(when, rates(reads), rates(writes))));
  }
  return points;
}

/** A line with the time of day at every half minute, or at every quarter of an hour. */
function timeAxis(now, seconds, x, width) {
  const apart = seconds * 1000 / 4;
  const ticks = [0, 1, 2, 3].map((k) => now - now % apart - k * apart).filter((at) => x(at) > 28 && x(at) < width - 28);
  return [svg('path', { class: 'axis', d: 'M0 167H' + width + ticks.map((at) => 'M' + x(at) + ' 167v5').join('') }),
    ...ticks.map((at) => svg('text', { class: 'time', x: x(at), y: 183 }, new Date(at).toTimeString().slice(0, seconds === SECONDS ? 8 : 5)))];
}

/** @param reads commands per second, by duration */
function point(at, reads, writes) {
  const total = (counts) => counts.reduce((a, b) => a + b, 0);
  const all = reads.map((count, k) => count + writes[k]);
  return { at, reads: total(reads), writes: total(writes), p99: quantile(all, 0.99) };
}

/** The upper bound of the bucket that has it; null if nothing was counted. */
function quantile(counts, part) {
  const total = counts.reduce((a, b) => a + b, 0);
  let sum = 0;
  for (let k = 0; k < counts.length && total > 0; k++) {
    sum += counts[k];
    if (sum >= part * total) {
      return BOUNDS[Math.min(k, BOUNDS.length - 1)];
    }
  }
  return null;
}

function short(number) {
  return number >= 1e6 ? (number / 1e6).toFixed(1) + ' M' : number >= 1e4 ? Math.round(number / 1e3) + ' k'
    : number >= 1e3 ? (number / 1e3).toFixed(1) + ' k' : String(Math.round(number));
}

function milliseconds(value) {
  return value >= 1000 ? value / 1000 + ' s' : value + ' ms';
}
