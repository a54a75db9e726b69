'use strict';
/* The list "What happened". Nothing is drawn here. */
/* exported EventLog, REMEMBERED_MILLIS, detailOf */

const EVENTS_MAX = 200;
/** Events of the same kind within this time are one line. */
const TOGETHER_MILLIS = 1500;
/** Nodes look every ten seconds for what they remember. */
const REMEMBERED_MILLIS = 15000;
const EVENT_TEXTS = {
  leader: 'Node # leads', candidate: 'Node # stands for election', down: 'Node # is down', up: 'Node # is back',
  moving: 'Replicas are moving', moved: 'All replicas have moved', repartitioned: 'The cluster was repartitioned',
};

class EventLog {
  constructor() {
    this.lines = []; // newest first: { id, at, kind, node, text, partitions, terms (by partition), reason }
    this.added = 0;
  }

  /** Several nodes report the same failure or return, so a report that repeats the previous or next line of its node adds no line. */
  tellReach(at, kind, node, reason) {
    const own = this.lines.filter((line) => line.node === node && (line.kind === 'down' || line.kind === 'up'));
    const neighbours = [own.find((line) => line.at <= at), own.filter((line) => line.at > at).pop()];
    const same = neighbours.find((line) => line?.kind === kind && Math.abs(at - line.at) < REMEMBERED_MILLIS);
    (same ?? this.addLine(at, kind, node)).reason ||= reason;
  }

  /** Each new partition reports the repartition with its first election. The line gets the time of the earliest report. */
  tellRepartition(at) {
    const same = this.lines.find((line) => line.kind === 'repartitioned' && Math.abs(at - line.at) < REMEMBERED_MILLIS);
    if (!same || at < same.at) {
      this.lines = this.lines.filter((line) => line !== same);
      this.addLine(at, 'repartitioned', 0);
    }
  }

  /** Terms begin again with a repartition, so the terms before it say nothing about the terms after it. */
  isAcrossRepartition(line, at) {
    return this.lines.some((each) => each.kind === 'repartitioned' && (line.at < each.at) !== (at < each.at));
  }

  /** Partition and term identify an election. A line has the simultaneous elections of one node, but only one for each partition. */
  tellElection(at, kind, node, { partition, term, reason }) {
    const own = this.lines.filter((line) => line.node === node && line.kind === kind && !this.isAcrossRepartition(line, at));
    let line = own.find((each) => each.terms[partition] === term);
    if (line && line.at - at >= TOGETHER_MILLIS) { // this line is from a node that has learned of the election late, after a restart
      this.removeFromLine(line, partition);
      line = undefined;
    }
    if (!line) {
      const place = this.placeOf(at, kind, partition, term);
      line = this.lines.slice(place.from, place.to).find((each) => own.includes(each)
        && Math.abs(place.at - each.at) < TOGETHER_MILLIS && !each.terms[partition]);
      line ??= this.addLine(place.at, kind, node, place.from);
    }
    line.reason ||= reason;
    line.terms[partition] ||= term;
    line.partitions = Object.keys(line.terms).map(Number);
  }

  /**
   * Returns the range of the list in which a step of an election belongs, and the step's time within this range. Raft gives
   * the order: terms rise, and in each term the candidates come before the leader. Times cannot give the order, because
   * they come from several clocks, and each node sends its events with its own delay.
   */
  placeOf(at, kind, partition, term) {
    const order = this.lines.map((line) => {
      if (!line.terms[partition] || this.isAcrossRepartition(line, at)) {
        return 0;
      }
      if (line.terms[partition] === term) {
        return Number(line.kind === 'leader') - Number(kind === 'leader');
      }
      // Terms begin again if the cluster is created anew, so an old line may have a higher term.
      return Math.abs(at - line.at) < REMEMBERED_MILLIS ? Math.sign(line.terms[partition] - term) : 0;
    });
    const from = order.lastIndexOf(1) + 1;
    const to = order.includes(-1, from) ? order.indexOf(-1, from) : order.length;
    return { from, to, at: Math.min(Math.max(at, this.lines[to]?.at ?? at), this.lines[from - 1]?.at ?? Infinity) };
  }

  /** Adds the line at its time, but not before the index "from". Of two lines with the same time, the new line is the later one. */
  addLine(at, kind, node, from = 0) {
    const line = { id: ++this.added, at, kind, node, text: EVENT_TEXTS[kind].replace('#', node), partitions: [], terms: {}, reason: '' };
    const later = this.lines.filter((each, index) => index < from || each.at > at);
    this.lines = [...later, line, ...this.lines.slice(later.length)].slice(0, EVENTS_MAX);
    return line;
  }

  removeFromLine(line, partition) {
    delete line.terms[partition];
    line.partitions = Object.keys(line.terms).map(Number);
    this.lines = this.lines.filter((each) => each !== line || line.partitions.length > 0);
  }
}

/** Each partition counts its own terms, so an event of several partitions has no term. */
function detailOf(event) {
  const term = event.partitions.length === 1 && event.terms[event.partitions[0]];
  return [term ? 'term ' + term : '', event.reason].filter((part) => part).join(': ');
}
