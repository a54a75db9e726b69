'use strict';
/* The ring: a segment for each partition, a circle for each node. The cell of a leader is solid. */

const OUTER = 138;
const INNER = 62;
/** The angle that stays free at the top, for the numbers of the nodes. */
const OPENING = 0.24;

class RingPicture {
  constructor(cluster, onSelect) {
    this.cluster = cluster;
    this.onSelect = onSelect;
    this.picture = document.getElementById('ring');
    this.picture.addEventListener('click', (event) => {
      const segment = event.target.closest('[data-partition]');
      if (segment) {
        onSelect(Number(segment.dataset.partition));
      }
    });
  }

  draw(selected) {
    const ids = this.cluster.ids();
    const partitions = this.cluster.partitions();
    const depth = (OUTER - INNER) / Math.max(1, ids.length);
    const turn = (2 * Math.PI - OPENING) / Math.max(1, partitions.length);
    const gap = partitions.length > 64 ? 0 : 0.012;
    const segments = partitions.map((partition, k) => {
      const leader = this.cluster.leaderOf(partition);
      const from = OPENING / 2 + k * turn;
      const group = svg('g', { class: 'segment' + (partition === selected ? ' selected' : '') + (leader ? '' : ' leaderless'), 'data-partition': partition },
        svg('title', {}, 'Partition ' + partition + (leader ? ': node ' + leader + ' leads' : ' has no leader')));
      if (partition === selected) {
        group.append(this.sector('selection', from, from + turn, INNER - 5, OUTER + 5));
      }
      ids.forEach((id, track) => {
        const outer = OUTER - track * depth;
        group.append(this.sector(this.kind(id, partition, leader), from + gap, from + turn - gap, outer - depth + 1.5, outer));
      });
      return group;
    });
    const names = ids.map((id, track) => svg('text', {
      class: 'name' + (this.cluster.isUp(id) ? '' : ' down'), x: 0, y: -(OUTER - (track + 0.5) * depth) + 3.5,
    }, String(id)));
    const up = ids.filter((id) => this.cluster.isUp(id)).length;
    this.picture.replaceChildren(...segments, ...(ids.length <= 9 ? names : []),
      svg('text', { class: 'count', y: 2 }, up + ' / ' + ids.length),
      svg('text', { class: 'what', y: 18 }, ids.length === 1 ? 'node is up' : 'nodes are up'));
  }

  kind(id, partition, leader) {
    const replica = this.cluster.replica(id, partition);
    const holds = replica || this.cluster.holders(partition).includes(id);
    if (!holds) {
      return 'cell none';
    }
    const role = !this.cluster.isUp(id) ? 'down' : id === leader ? 'leader'
      : replica && replica.role.endsWith('candidate') ? 'candidate' : 'follower';
    return 'cell ' + role;
  }

  /** Clockwise from the top. */
  sector(kind, from, to, inner, outer) {
    const at = (radius, angle) => (radius * Math.sin(angle)).toFixed(2) + ' ' + (-radius * Math.cos(angle)).toFixed(2);
    const arc = (radius, end, sweep) => 'A' + radius + ' ' + radius + ' 0 ' + (to - from > Math.PI ? 1 : 0) + ' ' + sweep + ' ' + at(radius, end);
    return svg('path', {
      class: kind,
      d: 'M' + at(outer, from) + arc(outer, to, 1) + 'L' + at(inner, to) + arc(inner, from, 0) + 'Z',
    });
  }
}
