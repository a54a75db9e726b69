'use strict';
/* Says in sentences what some steps have changed. It compares states, so it also works for commands without a trace. */

const MOST_CHANGES = 5;

/** What has happened since the reader was after so many steps. */
function changesSince(session, at) {
  const before = session.steps[at - 1]?.answer.state;
  const after = session.state;
  const trace = session.steps.slice(at, session.at).flatMap((step) => step.answer.trace);
  if (at === 0) {
    const leader = leaderOf(after);
    return [leader ? 'Node ' + leader.id + ' leads term ' + leader.term + '.' : 'No node leads yet.', ...sentSentences(after.messages)];
  }
  const ofNodes = [lifeChange, roleChange, logChange, diskChange, commitChange].flatMap((change) => together(after.nodes.map((node) => {
    const old = before.nodes.find((each) => each.id === node.id);
    return [node.id, old && (change === lifeChange || old.up && node.up) ? change(old, node) : undefined];
  })));
  const told = trace.filter((line) => /^\d+ (refuses|serves|cannot|does not|restores|was removed)/.test(line)).map((line) => 'Node ' + line + '.');
  const all = [...new Set([...told.slice(0, 2), ...ofNodes])].slice(0, MOST_CHANGES);
  const sent = sentSentences(after.messages.filter((message) => !before.messages.some((old) => old.id === message.id)));
  return [...all, ...sent.slice(0, 4), ...together(droppedSince(session, at).map((message) => [message.to, ['does not receive', 'do not receive',
    message.type.endsWith('Reply') ? 'the answer of node ' + message.from : contentOf(message)]]))];
}

/** The messages that the last action has dropped. Messages that earlier lines have delivered are not among them. */
function droppedSince(session, at) {
  const last = session.lines.findLastIndex((line) => !showsOnly(line));
  if (last < at || !/^(quiet )?drop/.test(session.lines[last])) {
    return [];
  }
  const [before, after] = [last - 1, last].map((step) => session.steps[step].answer.state.messages);
  return before.filter((old) => !after.some((message) => message.id === old.id));
}

/* Each change is a verb in the singular, the same verb in the plural, and the rest of the sentence. */

function lifeChange(old, node) {
  const kept = node.last > 0 ? entriesInWords(1, node.last) : 'no entry';
  return old.up === node.up ? undefined : node.up ? ['starts', 'start', 'with ' + kept + ' from the disk'] : ['keeps', 'keep', kept + ' on the disk'];
}

function roleChange(old, node) {
  if (node.role !== old.role || node.role === 'CANDIDATE' && node.term !== old.term) {
    return { LEADER: ['leads', 'lead', 'term ' + node.term], CANDIDATE: ['starts', 'start', 'an election in term ' + node.term],
      PRE_CANDIDATE: ['hears', 'hear', 'from no leader'], FOLLOWER: ['follows', 'follow', node.leader ? 'node ' + node.leader : 'nobody now'] }[node.role];
  }
  if (node.vote && node.vote !== node.id && (node.vote !== old.vote || node.term !== old.term)) {
    return ['votes', 'vote', 'for node ' + node.vote];
  }
  return node.leader && node.leader !== old.leader ? ['follows', 'follow', 'node ' + node.leader] : undefined;
}

function logChange(old, node) {
  const gone = old.log.find((entry) => entry.index > node.last || node.log.some((now) => now.index === entry.index && now.term !== entry.term));
  if (gone) {
    return ['replaces', 'replace', 'the end of the log, from entry ' + gone.index + ' on'];
  }
  if (node.base.index > old.base.index) {
    return ['has', 'have', 'a snapshot in place of ' + entriesInWords(1, node.base.index)];
  }
  return node.last > old.last ? ['appends', 'append', entriesInWords(old.last + 1, node.last)] : undefined;
}

function diskChange(old, node) {
  if (node.waitingWrites === old.waitingWrites) {
    return undefined;
  }
  return node.waitingWrites === 0 ? ['has', 'have', 'everything on disk']
    : ['waits', 'wait', 'for the disk, with ' + node.waitingWrites + (node.waitingWrites === 1 ? ' write' : ' writes')];
}

function commitChange(old, node) {
  return node.commit > old.commit ? ['commits', 'commit', entriesInWords(old.commit + 1, node.commit)] : undefined;
}

/** One sentence for all nodes with the same change. */
function together(changes) {
  const groups = new Map();
  for (const [id, change] of changes.filter(([, each]) => each)) {
    groups.set(change.join(), { change, ids: [...(groups.get(change.join())?.ids || []), id] });
  }
  return [...groups.values()].map(({ change: [one, several, rest], ids }) => 'N' + nodesInWords(ids).slice(1) + ' ' + (ids.length === 1 ? one : several) + ' ' + rest + '.');
}

/** Requests to several nodes share a sentence, and so do equal replies of several nodes. */
function sentSentences(messages) {
  const replies = messages.filter((message) => message.type.endsWith('Reply'));
  const requests = new Map();
  for (const message of messages.filter((each) => !replies.includes(each))) {
    const start = 'Node ' + message.from + ' sends ' + contentOf(message) + ' to ';
    requests.set(start, [...(requests.get(start) || []), message.to]);
  }
  return [...[...requests].map(([start, ids]) => start + nodesInWords(ids) + '.'),
    ...together(replies.map((reply) => [reply.from, ['answers', 'answer', 'node ' + reply.to + ': “' + contentOf(reply) + '”']]))];
}

function contentOf(message) {
  const { text } = message;
  const number = (pattern) => pattern.exec(text)?.[1];
  const indexes = (number(/\[(.*)\]/) || '').split(' ').filter((entry) => entry).map((entry) => parseInt(entry, 10));
  switch (message.type) {
    case 'PreVote': return 'the question “Would you vote for me?”';
    case 'RequestVote': return 'a request for a vote';
    case 'PreVoteReply': return isRefusal(message) ? 'I would not vote for you' : 'I would vote for you';
    case 'VoteReply': return isRefusal(message) ? 'You do not get my vote' : 'You have my vote';
    case 'AppendEntries': return indexes.length > 0 ? entriesInWords(indexes[0], indexes[indexes.length - 1])
      : 'the question “Do you have entry ' + number(/after (\d+)/) + '?”';
    case 'AppendReply': return isRefusal(message) ? 'I do not have your entry ' + number(/refused (\d+)/) : 'I have your log up to entry ' + number(/match (\d+)/);
    case 'Heartbeat': return 'a heartbeat';
    case 'HeartbeatReply': return 'I still follow you';
    case 'InstallSnapshot': return 'a chunk of its snapshot';
    case 'SnapshotReply': return text.endsWith('installed') ? 'I have the whole snapshot' : 'Continue the snapshot at byte ' + number(/next (\d+)/);
    case 'TimeoutNow': return 'the order to start an election';
    default: return message.type + text.replace(/^t\d+/, '');
  }
}

function entriesInWords(from, to) {
  return from === to ? 'entry ' + from : 'entries ' + from + (to === from + 1 ? ' and ' : ' to ') + to;
}

function nodesInWords(all) {
  const ids = [...new Set(all)].sort((a, b) => a - b);
  return ids.length === 1 ? 'node ' + ids[0] : 'nodes ' + ids.slice(0, -1).join(', ') + ' and ' + ids[ids.length - 1];
}

/** The most important of the things that a node does comes first. */
const NEWS = [/^\d+ (stops|is leader|answers)|^the client/, /^\d+ (is (pre-)?candidate|refuses|serves|cannot|does not|restores|was removed)/, /^\d+ (applies|is )/];

/** What happened last, without the messages, which are in the picture. */
function newsOf(session) {
  for (let at = session.at; at > Math.max(0, session.at - 30); at--) {
    const { line, answer } = session.steps[at - 1];
    const told = NEWS.map((what) => answer.trace.filter((each) => what.test(each))).find((each) => each.length > 0);
    if (told) {
      return told.slice(-2).map((each) => (each.startsWith('the') ? 'T' + each.slice(1) : 'Node ' + inPlainWords(each)));
    }
    if (!/^(quiet |time|tick|deliver|pass|stabilize|heartbeat)/.test(line) && isSeen(line)) {
      return [inWords(line)];
    }
  }
  return [];
}

/** "1 applies 2@1 3@1" becomes "1 applies entries 2 and 3". */
function inPlainWords(told) {
  const line = told.replace(/: won the election of term \d+$/, ''); // "is leader in term 1" says the same
  const entries = / applies (.*)/.exec(line);
  if (!entries) {
    return line;
  }
  const indexes = entries[1].split(' ').map((entry) => parseInt(entry, 10));
  return line.slice(0, entries.index) + ' applies ' + entriesInWords(indexes[0], indexes[indexes.length - 1]);
}
