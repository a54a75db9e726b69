'use strict';
/* Plays at random with the menus and buttons of the page. PlayEngineIT runs this file in the page. */
/* global engine, actionsOfNode, actionsOfLink, actionsOfMessage, nextEvent */
/* exported playAtRandom */

/** Returns a function that picks one element of a list. The same seed gives the same picks. */
function picker(seed) {
  let state = Math.imul(seed, 0x9e3779b1);
  return (list) => {
    state = Math.imul(state, 1664525) + 1013904223 >>> 0;
    return list[Math.floor(state / 2 ** 32 * list.length)];
  };
}

/** As String.hashCode in Java. */
function hashOf(text) {
  let hash = 0;
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash, 31) + text.charCodeAt(i) | 0;
  }
  return hash;
}

/** The buttons have much weight, because only a cluster that gets its messages elects leaders and commits entries. */
function anyAction(state, pick) {
  const buttons = [['Step', nextEvent(state) || 'tick'], ['Let time pass', 'pass ' + pick([50, 300, 2000])], ['Deliver everything', 'stabilize']];
  const [node, other] = [pick(state.nodes), pick(state.nodes)];
  const leader = state.nodes.find((each) => each.role === 'LEADER') || node;
  return pick(pick([
    buttons, buttons, actionsOfNode(node, state), actionsOfNode(node, state), actionsOfNode(leader, state), actionsOfNode(leader, state),
    node === other ? buttons : actionsOfLink(node.id, other.id, state),
    state.messages.length > 0 ? actionsOfMessage(pick(state.messages), state) : buttons]));
}

/** Returns the lines, the hash of the engine's answer to each line, and the words of the chosen actions. */
function playAtRandom(seed, variant, count) {
  const pick = picker(seed);
  const played = { lines: [], hashes: [], actions: [] };
  const run = (line) => {
    const answer = engine.run(line);
    played.lines.push(line);
    played.hashes.push(hashOf(answer));
    return JSON.parse(answer).state;
  };
  engine.open(variant);
  const ids = pick([[1, 2, 3], [1, 2, 3], [1, 2, 3, 4, 5]]);
  let state = ['nodes ' + ids.length, 'start ' + ids.join(' '), 'timeout 1', 'stabilize', 'propose 1 a', 'stabilize'].map(run).pop();
  while (played.actions.length < count && state.nodes.length > 0) {
    const [words, line] = anyAction(state, pick);
    played.actions.push(words.replace(/\d/g, 'N'));
    state = run(line);
  }
  return played;
}
