'use strict';
/* The commands of the script language: what follows each, and what it does. N, M, A and B are ids of nodes. */

const COMMANDS = {
  nodes: ['COUNT', 'creates a cluster, but starts no node'],
  start: ['N...', 'starts nodes'],
  crash: ['N', 'the node stops, and loses what is not on its disk'],
  restart: ['N', 'starts the node after a crash'],
  propose: ['N TEXT', 'writes a value at the node'],
  client: ['TEXT', 'a client writes at each node that believes it leads, and waits for an answer'],
  read: ['N', 'asks the node for a read'],
  timeout: ['N', 'the election timeout of the node expires'],
  heartbeat: ['N', 'the leader sends its next heartbeats'],
  pass: ['MILLIS', 'time passes, and all messages arrive'],
  deliver: ['A B TYPE', 'messages in flight arrive: all, or those from A to B, or those of a type'],
  drop: ['A B TYPE', 'the same messages are lost'],
  duplicate: ['A B TYPE', 'the same messages are sent a second time'],
  stabilize: ['', 'messages arrive until nothing is in flight'],
  cut: ['A B', 'cuts the link between A and B; with one-way after B, only from A to B'],
  isolate: ['N', 'cuts all links of the node'],
  heal: ['A B', 'repairs the link between A and B, or all links'],
  transfer: ['N M', 'the leader N hands its leadership to M'],
  snapshot: ['N', 'the node replaces the applied part of its log by a snapshot'],
  disk: ['N HOW', 'manual: writes of the node wait; a number or all: so many reach the disk; auto: writes do not wait'],
  change: ['N to M...', 'the leader N makes these nodes the voters (§6)'],
  create: ['N...', 'starts a new node that is not a voter yet'],
  destroy: ['N', 'the node and its disk are lost for good'],
  reconnect: ['A B', 'replaces the connection; messages in flight are lost'],
  time: ['MILLIS', 'moves the clock, but no node notices it'],
  tick: ['N', 'the node notices the time'],
  log: ['N...', 'shows the logs as text'],
  status: ['N...', 'shows the state of the nodes as text'],
  progress: ['N', 'shows what the leader knows about each voter'],
  'in-flight': ['', 'shows the messages in flight as text'],
  report: ['N to M', 'gives M the report of the replica of N'],
  'disk-of': ['N term T log TERMS', 'writes this to the disk of N before N starts'],
  quiet: ['COMMAND', 'carries out a command without showing its trace'],
};

/** Commands that change nothing and only show something. */
const SHOWS_ONLY = ['log', 'status', 'progress', 'in-flight'];

function showsOnly(line) {
  return SHOWS_ONLY.includes(line.split(' ')[0]);
}

/** What a line does, as a sentence for somebody who does not know the language. */
function inWords(line) {
  const [command, ...words] = line.trim().split(/ +/);
  const node = 'node ' + words[0];
  const end = (preposition, id) => (id && id !== '0' ? preposition + id : ''); // 0 is any node
  const between = end(' from node ', words[0]) + end(' to node ', words[1]);
  const kind = words[2] ? words[2] + ' messages' : 'messages';
  switch (command) {
    case 'quiet': return inWords(words.join(' '));
    case 'nodes': return 'A cluster of ' + words[0] + ' nodes';
    case 'start': return 'Start ' + nodesInWords(words);
    case 'crash': return 'Crash ' + node;
    case 'restart': return 'Restart ' + nodesInWords(words);
    case 'propose': return 'Write “' + words.slice(1).join(' ') + '” at ' + node;
    case 'client': return 'A client writes “' + words.join(' ') + '”';
    case '#': return words.join(' ');
    case 'read': return 'Read at ' + node;
    case 'timeout': return 'The election timeout of ' + node + ' expires';
    case 'heartbeat': return 'Heartbeats of ' + node;
    case 'pass': return 'Let ' + words[0] + ' ms pass';
    case 'time': return 'The clock moves by ' + words[0] + ' ms';
    case 'tick': return words.length > 0 ? 'Node ' + words.join(', ') + ' notices the time' : 'All nodes notice the time';
    case 'deliver': return words.length > 0 ? 'Deliver the ' + kind + between : 'Deliver all messages in flight';
    case 'drop': return words.length > 0 ? 'Lose the ' + kind + between : 'Lose all messages in flight';
    case 'duplicate': return 'Send the ' + kind + between + ' again';
    case 'stabilize': return 'Deliver messages until none is in flight';
    case 'cut': return words[2] ? 'Cut the link' + between : 'Cut the link between nodes ' + words[0] + ' and ' + words[1];
    case 'heal': return words.length > 1 ? 'Heal the link between nodes ' + words[0] + ' and ' + words[1] : 'Heal all links';
    case 'reconnect': return 'Nodes ' + words[0] + ' and ' + words[1] + ' connect again';
    case 'report': return 'Node ' + words[0] + ' reports its replica to node ' + words[2];
    case 'isolate': return 'Cut all links of ' + node;
    case 'transfer': return 'Node ' + words[0] + ' hands its leadership to node ' + words[1];
    case 'snapshot': return 'Node ' + words[0] + ' takes a snapshot';
    case 'change': return 'Make nodes ' + words.slice(2).join(', ') + ' the voters';
    case 'create': return 'Add ' + nodesInWords(words);
    case 'destroy': return 'Lose ' + node + ' with its disk';
    case 'disk': return diskInWords(words);
    default: return line;
  }
}

function diskInWords([node, how]) {
  switch (how) {
    case 'manual': return 'From now on, disk writes of node ' + node + ' wait';
    case 'auto': return 'The disk of node ' + node + ' catches up';
    case 'all': return 'All waiting writes of node ' + node + ' reach its disk';
    default: return 'Waiting writes of node ' + node + ' that reach its disk: ' + how;
  }
}

/** What can follow the words typed so far: [line, explanation]. */
function completions(text, state) {
  const words = text.trimStart().split(/ +/);
  const begun = words.pop();
  const before = words.length > 0 ? words.join(' ') + ' ' : '';
  const quiet = words[0] === 'quiet' ? 1 : 0;
  if (words.length === quiet) {
    return Object.entries(COMMANDS).filter(([name]) => name.startsWith(begun))
      .map(([name, [follows, does]]) => [before + name, (follows ? follows + ': ' : '') + does]);
  }
  const follows = (COMMANDS[words[quiet]] || [''])[0].split(' ');
  const place = words.length - quiet - 1;
  const expected = follows[place] || (follows[follows.length - 1].endsWith('...') ? 'N...' : '');
  return choicesFor(expected, state, words.slice(quiet + 1))
    .filter(([choice]) => choice.startsWith(begun) && choice !== begun)
    .map(([choice, why]) => [before + choice, why]);
}

function choicesFor(expected, state, words) {
  switch (expected) {
    case 'N': case 'N...': case 'M': case 'M...': case 'A': case 'B':
      return state.nodes.filter((node) => !words.includes(String(node.id)))
        .map((node) => [String(node.id), node.up ? roleName(node.role) + ' in term ' + node.term : 'down']);
    case 'TYPE':
      return [...new Set(state.messages.filter((message) => fits(message, words)).map((message) => message.type))]
        .map((type) => [type, 'in flight']);
    case 'HOW': return [['manual', 'writes wait'], ['auto', 'writes do not wait'], ['all', 'all waiting writes reach the disk'], ['1', 'one of them']];
    case 'to': return [['to', '']];
    case 'MILLIS': return [['100', 'one heartbeat'], ['2000', 'the longest election timeout']];
    default: return [];
  }
}

function fits(message, [from, to]) {
  return (from === '0' || message.from === Number(from)) && (to === '0' || message.to === Number(to));
}

function roleName(role) {
  return role.toLowerCase().replace('_', '-');
}
