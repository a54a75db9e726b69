'use strict';
/* Draws the ring: a segment for each partition, a circle for each node. The cell of a leader is solid. */
/* global svg, patch */
/* exported drawRing */

const OUTER = 138;
const INNER = 62;
/** The radius of the numbers of the partitions. */
const NUMBERS = 151;
/** So many numbers of partitions fit around the ring. */
const NUMBERS_MAX = 32;
/** The angle that stays free at the top, for the numbers of the nodes. */
const OPENING = 0.24;

function drawRing(picture, cluster, selected) {
  const ids = cluster.ids();
  const partitions = cluster.partitions();
  const depth = (OUTER - INNER) / Math.max(1, ids.length);
  const turn = (2 * Math.PI - OPENING) / Math.max(1, partitions.length);
  const gap = partitions.length > 64 ? 0 : 0.012;
  const segments = partitions.map((partition, k) => {
    const from = OPENING / 2 + k * turn;
    const cells = cluster.holders(partition).map((id) => {
      const outer = OUTER - ids.indexOf(id) * depth;
      return sector('cell ' + cluster.roleOf(id, partition), from + gap, from + turn - gap, outer - depth + 1.5, outer);
    });
    const [x, y] = pointAt(NUMBERS, from + turn / 2);
    const number = k % Math.ceil(partitions.length / NUMBERS_MAX) === 0 ? svg('text', { class: 'number', x, y, dy: 3 }, String(partition)) : null;
    const leader = cluster.leaderOf(partition);
    const isLeaderless = cluster.isLeaderless(partition);
    return svg('g', { class: 'segment' + (partition === selected ? ' selected' : '') + (isLeaderless ? ' leaderless' : ''), 'data-partition': partition },
      svg('title', {}, 'Partition ' + partition + (leader ? ': node ' + leader + ' leads' : isLeaderless ? ' has no leader' : '')),
      svg('g', {}, ...cells), number,
      sector('target', from, from + turn, INNER, NUMBERS + 8)); // takes the clicks, so cells may come and go below the mouse
  });
  const from = OPENING / 2 + partitions.indexOf(selected) * turn;
  const names = ids.map((id, track) => svg('text', {
    class: 'name' + (cluster.isUp(id) ? '' : ' down'), x: 0, y: -(OUTER - (track + 0.5) * depth) + 3.5,
  }, String(id)));
  const up = cluster.isStale ? '?' : ids.filter((id) => cluster.isUp(id)).length;
  patch(picture, [
    svg('g', {}, ...segments),
    svg('g', {}, partitions.includes(selected) ? sector('selection', from, from + turn, INNER - 5, OUTER + 4) : null),
    svg('g', {}, ...(ids.length <= 9 ? names : [])),
    svg('text', { class: 'count', y: 2 }, up + ' / ' + ids.length),
    svg('text', { class: 'what', y: 18 }, ids.length === 1 ? 'node is up' : 'nodes are up')]);
}

/** Angles run clockwise from the top. */
function pointAt(radius, angle) {
  return [(radius * Math.sin(angle)).toFixed(2), (-radius * Math.cos(angle)).toFixed(2)];
}

function sector(kind, from, to, inner, outer) {
  const at = (radius, angle) => pointAt(radius, angle).join(' ');
  const arc = (radius, end, sweep) => 'A' + radius + ' ' + radius + ' 0 ' + (to - from > Math.PI ? 1 : 0) + ' ' + sweep + ' ' + at(radius, end);
  return svg('path', { class: kind, d: 'M' + at(outer, from) + arc(outer, to, 1) + 'L' + at(inner, to) + arc(inner, from, 0) + 'Z' });
}
