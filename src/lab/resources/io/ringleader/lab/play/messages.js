'use strict';
/* Messages in flight: the sign on the dot, and what a message says. */

const CHECK = 'M-4.5 0L-1.5 3.5L4.5 -3.5';
const CROSS = 'M-3.5 -3.5L3.5 3.5M3.5 -3.5L-3.5 3.5';
const HEART = 'M0 4.5L-4.6 -0.2A2.7 2.7 0 0 1 0 -3.2A2.7 2.7 0 0 1 4.6 -0.2Z';
const ASKS = 'M-2.6 -2.2A2.7 2.7 0 1 1 0.4 0.6L0 2M0 4.6V4.7';
const LIST = 'M-4 -3H4M-4 0H4M-4 3H4';

/** For each type: the sign, and a sentence. {a} is the sender, {b} the receiver. */
const MESSAGES = {
  PreVote: [ASKS, 'Node {a} asks: “If I stood for election, would you vote for me?”'],
  RequestVote: [ASKS, 'Node {a} stands for election and asks node {b} for its vote (§5.2).'],
  PreVoteReply: [CHECK, 'Node {a} says whether it would vote for node {b}.'],
  VoteReply: [CHECK, 'Node {a} answers whether node {b} has its vote (§5.2).'],
  AppendEntries: [LIST, 'The leader sends entries for the log, and says which entry comes before them (§5.3).'],
  AppendReply: [CHECK, 'Node {a} says how far its log is the same as that of the leader (§5.3).'],
  Heartbeat: [HEART, 'The leader says that it is there. Node {b} starts its election timeout again (§5.2).'],
  HeartbeatReply: [HEART, 'Node {a} still follows this leader.'],
  InstallSnapshot: [LIST, 'Node {b} is so far behind that the leader sends a snapshot (§7).'],
  SnapshotReply: [CHECK, 'Node {a} says how much of the snapshot it has (§7).'],
  ReadIndex: [ASKS, 'Node {a} asks the leader how far a read has to see (§8).'],
  ReadIndexReply: [CHECK, 'The leader says how far the read has to see (§8).'],
  TimeoutNow: [ASKS, 'The leader asks node {b} to stand for election at once.'],
  Removed: [CROSS, 'Node {b} is no longer a member.'],
};

function isRefusal(message) {
  return / (no|refused\b.*)$/.test(message.text);
}

function signOf(message) {
  return isRefusal(message) ? CROSS : (MESSAGES[message.type] || [LIST])[0];
}

function sentenceOf(message) {
  const sentence = (MESSAGES[message.type] || ['', 'A message from node {a} to node {b}.'])[1];
  return sentence.replace(/{a}/g, message.from).replace(/{b}/g, message.to);
}

/** A few words beside the dot. */
function labelOf(message) {
  const entries = /\[(.*)\]/.exec(message.text);
  if (entries) {
    const all = entries[1].split(' ').filter((entry) => entry);
    return message.type + (all.length === 0 ? '' : ' ' + all[0] + (all.length > 1 ? ' …' + all[all.length - 1] : ''));
  }
  const end = /(yes|no|match \d+|refused)\b/.exec(message.text);
  return message.type + (end ? ' ' + end[1] : '');
}

function termOf(message) {
  return Number((/^t(\d+)/.exec(message.text) || [0, 0])[1]);
}

/** The words by which the script names this one of the messages in flight: "1 2 AppendEntries", or its number among several. */
function nameOf(message, all) {
  const alike = all.filter((other) => other.from === message.from && other.to === message.to && other.type === message.type);
  return [message.from, message.to, message.type, ...(alike.length > 1 ? [alike.indexOf(message) + 1] : [])].join(' ');
}
