'use strict';
/* The words of the paper, each explained where it stands in a text. */

const WORDS = {
  'pre-candidate': 'A node that has missed its leader, and first asks whether it would win an election. So a node that was cut off does not disturb the others (§9.6 of the thesis).',
  'election timeout': 'How long a node waits for a message from a leader. When this time is over, the node tries to become leader. Each node waits a random time, so that usually one node is first (§5.2).',
  'up-to-date': 'Of two logs, the one whose last entry has the later term is more up-to-date. If both terms are equal, it is the longer log (§5.4.1).',
  'state machine': 'What the entries of the log are for, for example a database. Each node applies the committed entries in the order of the log.',
  'joint configuration': 'During a change of the voters, every decision needs a majority of the old and a majority of the new voters (§6).',
  heartbeats: 'Messages that the leader sends all the time. They tell the other nodes that there is a leader (§5.2).',
  heartbeat: 'A message that the leader sends all the time. It tells the other nodes that there is a leader (§5.2).',
  candidate: 'A node that asks the others for their votes, because it has missed the leader (§5.2).',
  follower: 'A node that takes entries from the leader, and votes in elections (§5.1).',
  snapshot: 'The state after some entry. It replaces the entries up to there, so that the log does not grow for ever (§7).',
  majority: 'More than half of the nodes: 2 of 3, or 3 of 5. Any two majorities have a node in common (§5.2).',
  committed: 'An entry is committed when it is on the disks of a majority. It will never be lost, and may be applied (§5.3).',
  commits: 'The node knows that the entry is on the disks of a majority. It will never be lost (§5.3).',
  leader: 'The one node that takes all writes and copies them to the others. A term has at most one leader (§5.2).',
  quorum: 'Enough nodes for a decision: a majority of the voters.',
  'no-op': 'An empty entry. A new leader writes it first, because it may only commit entries of its own term by counting disks (§5.4.2, §8).',
  entry: 'One value in the log. “3@2” is entry 3, written in term 2 (§5.3).',
  entries: 'The values in the log. “3@2” is entry 3, written in term 2 (§5.3).',
  term: 'Terms number the times between elections: 1, 2, 3, and so on. Each election begins a new term. A message with an old term is refused (§5.1).',
  vote: 'A node gives at most one vote in a term, and writes it to its disk before it answers (§5.2).',
  log: 'The list of all values in order. Raft makes sure that all nodes have the same log (§5.3).',
};

const WORD = new RegExp('\\b(' + Object.keys(WORDS).join('|') + ')\\b', 'i');

/** The text as nodes of the page. The first occurrence of each word of the paper is a button that explains the word. */
function explained(text) {
  const parts = [];
  const known = new Set();
  let rest = text;
  for (let found = nextWord(rest, known); found; found = nextWord(rest, known)) {
    known.add(WORDS[found.word.toLowerCase()]);
    parts.push(rest.slice(0, found.index), html('button', { class: 'word', type: 'button', 'data-word': found.word.toLowerCase() }, found.word));
    rest = rest.slice(found.index + found.word.length);
  }
  return [...parts, rest];
}

function nextWord(text, known) {
  let from = 0;
  for (let found = WORD.exec(text); found; found = WORD.exec(text.slice(from))) {
    if (!known.has(WORDS[found[1].toLowerCase()])) {
      return { word: found[1], index: from + found.index };
    }
    from += found.index + found[1].length;
  }
  return null;
}
