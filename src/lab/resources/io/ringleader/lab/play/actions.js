'use strict';
/* What the reader can do to a node, a link or a message. Each action has its words, and its line of the script. */
/* global nameOf */
/* exported actionsOfNode, actionsOfLink, actionsOfMessage, leaderOf, nextEvent */

function actionsOfNode(node, state) {
  const n = node.id;
  if (!node.up) {
    return [['Restart it', 'restart ' + n], ['Lose it with its disk', 'destroy ' + n]];
  }
  const leads = node.role === 'LEADER';
  const others = state.nodes.filter((other) => other.id !== n && other.up);
  const isCut = state.cuts.some((cut) => cut.includes(n));
  return [
    ['Crash it', 'crash ' + n],
    leads ? ['Write a value', 'propose ' + n + ' ' + nextValue(state)] : ['Its election timeout expires', 'timeout ' + n],
    leads ? ['Send heartbeats', 'heartbeat ' + n] : null,
    isCut ? ['Heal all links', 'heal'] : ['Cut all its links', 'isolate ' + n],
    leads && others.length > 0 ? ['Hand over to node ' + others[0].id, 'transfer ' + n + ' ' + others[0].id] : null,
    ['Read here', 'read ' + n],
    node.applied > node.base.index ? ['Take a snapshot', 'snapshot ' + n] : null,
    node.waitingWrites > 0 ? ['One write reaches the disk', 'disk ' + n + ' 1'] : ['Make its disk wait', 'disk ' + n + ' manual'],
    node.waitingWrites > 0 ? ['All writes reach the disk', 'disk ' + n + ' auto'] : null,
  ].filter((action) => action);
}

function cutsBetween(a, b, state) {
  return state.cuts.filter((cut) => cut.includes(a) && cut.includes(b));
}

function actionsOfLink(a, b, state) {
  const cuts = cutsBetween(a, b, state);
  const actions = [...(cuts.length > 0 ? [['Heal it', 'heal ' + a + ' ' + b]] : []), ...(cuts.length < 2 ? [['Cut it', 'cut ' + a + ' ' + b]] : [])];
  for (const [from, to] of [[a, b], [b, a]]) {
    if (cuts.length === 0) {
      actions.push(['Cut only from ' + from + ' to ' + to, 'cut ' + from + ' ' + to + ' one-way']);
    }
    if (state.messages.some((message) => message.from === from && message.to === to)) {
      actions.push(['Deliver all from ' + from + ' to ' + to, 'deliver ' + from + ' ' + to], ['Lose all from ' + from + ' to ' + to, 'drop ' + from + ' ' + to]);
    }
  }
  return actions;
}

function actionsOfMessage(message, state) {
  const name = nameOf(message, state.messages);
  return [['Deliver it', 'deliver ' + name], ['Lose it', 'drop ' + name], ['Send it twice', 'duplicate ' + name]];
}

/** What happens next if nobody interferes: messages arrive, or a node notices that its time has come. */
function nextEvent(state) {
  if (state.messages.length > 0) {
    return 'deliver';
  }
  const first = state.nodes.filter((node) => node.up && node.timeoutMillis > 0).sort((a, b) => a.timeoutMillis - b.timeoutMillis)[0];
  return first ? (first.role === 'LEADER' ? 'heartbeat ' : 'timeout ') + first.id : '';
}

/** Of several nodes that believe to lead, the one with the highest term. */
function leaderOf(state) {
  return state.nodes.filter((node) => node.up && node.role === 'LEADER').sort((a, b) => b.term - a.term)[0];
}

/** The value after the newest ones in the logs: a, b, ..., z, a2, b2, ... */
function nextValue(state) {
  const numbers = state.nodes.flatMap((node) => node.log).map((entry) => /^([a-z])(\d*)$/.exec(entry.text))
    .filter((value) => value).map(([, letter, round]) => 26 * (Number(round || 1) - 1) + letter.charCodeAt(0) - 97);
  const next = Math.max(-1, ...numbers) + 1;
  return String.fromCharCode(97 + next % 26) + (next < 26 ? '' : Math.floor(next / 26) + 1);
}
