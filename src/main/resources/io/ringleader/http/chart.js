'use strict';
/* Draws the commands per second and their latency. */
/* global SECONDS, html, svg, patch, ratesOf, short, milliseconds */
/* exported drawTraffic */

function drawTraffic(traffic, now) {
  if (traffic.points.length === 0) { // the page has just been opened
    return;
  }
  patch(document.getElementById('rates'), Object.entries(ratesOf(traffic)).map(([kind, text]) => html('span', { class: kind }, text)));
  const picture = document.getElementById('chart');
  const width = Math.max(280, picture.clientWidth);
  picture.setAttribute('viewBox', '0 0 ' + width + ' 186');
  const x = (at) => width - (now - at) / (traffic.seconds * 1000) * width;
  const points = traffic.shown(now);
  const most = Math.max(10, ...points.map((point) => point.reads + point.writes));
  const y = (rate) => 108 - rate / most * 94;
  const line = (value) => points.map((point) => x(point.at).toFixed(1) + ' ' + value(point).toFixed(1)).join('L');
  const area = (top, bottom) => 'M' + line(top) + 'L'
    + [...points].reverse().map((point) => x(point.at).toFixed(1) + ' ' + bottom(point).toFixed(1)).join('L') + 'Z';
  const slowest = Math.max(1, ...points.map((point) => point.p99 || 0));
  const lower = (value) => 164 - Math.log10(1 + 9 * value / slowest) * 34;
  const marks = traffic.cluster.log.lines.filter((event) => ['down', 'leader', 'up'].includes(event.kind) && x(event.at) > 0)
    .map((event) => svg('path', { class: 'mark ' + event.kind, d: 'M' + x(event.at) + ' 15V110m0 19V166' }, // not through the labels
      svg('title', {}, event.text)));
  patch(picture, [...timeAxis(now, traffic.seconds, x, width), ...marks,
    svg('path', { class: 'area reads', d: area((point) => y(point.reads + point.writes), (point) => y(point.writes)) }),
    svg('path', { class: 'area writes', d: area((point) => y(point.writes), () => 108) }),
    svg('path', { class: 'line latency', d: 'M' + line((point) => lower(point.p99 || 0)) }),
    svg('text', { x: 0, y: 10 }, short(most) + '/s'), svg('text', { x: 0, y: 124 }, 'p99 up to ' + milliseconds(slowest))]);
}

/** A line with the time of day at every half minute, or at every quarter of an hour. */
function timeAxis(now, seconds, x, width) {
  const apart = seconds * 1000 / 4;
  const ticks = [0, 1, 2, 3].map((k) => now - now % apart - k * apart).filter((at) => x(at) > 28 && x(at) < width - 28);
  return [svg('path', { class: 'axis', d: 'M0 167H' + width + ticks.map((at) => 'M' + x(at) + ' 167v5').join('') }),
    ...ticks.map((at) => svg('text', { class: 'time', x: x(at), y: 183 }, new Date(at).toTimeString().slice(0, seconds === SECONDS ? 8 : 5)))];
}
