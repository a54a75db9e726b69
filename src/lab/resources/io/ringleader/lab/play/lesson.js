'use strict';
/* The narrated scripts as lessons. */

/** The titles of the scripts, in the order in which they are easiest to understand. A script that is missing here is in the last chapter. */
const CHAPTERS = {
  'Start here': {
    'lost-leader': 'The leader dies',
    'election': 'The first election',
    'split-vote': 'A tie',
    'restart-forgets-nothing': 'What a restart must keep',
  },
  'The log': {
    'figure-7': 'Figure 7',
    'conflict-backtracking': 'Finding where two logs part',
    'follower-commits-what-matched': 'What a follower may commit',
    'figure-8-not-committed-by-counting': 'Figure 8: a majority is not enough',
    'figure-8-committed-with-own-term': 'Figure 8: when an old entry is safe',
    'own-ack-after-truncation': 'A disk answers too late',
  },
  'Nodes that disturb': {
    'prevote-keeps-term': 'Ask before you start an election',
    'disruptive-server': 'A candidate that nobody needs',
    'leadership-transfer': 'Handing over the leadership',
    'leadership-transfer-abort': 'A handover that fails',
  },
  'Reads': {
    'stale-leader-read': 'Reading from a replaced leader',
    'read-waits-for-no-op': 'Reading from a new leader',
  },
  'Speed': {
    'pipelining-lost-message': 'Sending without waiting',
    'window': 'How far the leader runs ahead',
    'leader-commits-before-own-disk': 'Faster than the leader’s disk',
  },
  'Snapshots': {
    'snapshot-chunks': 'Catching up with a snapshot',
    'snapshot-restart': 'A crash during a snapshot',
  },
  'Other voters': {
    'joint-change': 'Replacing a node',
    'change-cut-off': 'The leader dies during a change',
    'leader-leaves': 'The leader removes itself',
    'lost-disk': 'A disk is lost',
  },
  'More': {},
};
const TITLES = Object.assign({}, ...Object.values(CHAPTERS));

const PREPARES = ['nodes', 'disk-of', 'start', 'quiet', 'create'];

class Lesson {
  constructor({ name, prose, blocks }) {
    this.name = name;
    this.title = TITLES[name] || name[0].toUpperCase() + name.slice(1).replace(/-/g, ' ');
    this.prose = prose;
    this.blocks = blocks;
    this.commands = blocks.flatMap((block) => block.commands);
    this.blockOf = blocks.flatMap((block, b) => block.commands.map(() => b));
    this.stops = this.findStops();
  }

  /**
   * After which commands the reader looks at the cluster: after each one that does something, with the preparations before
   * it and the commands after it that only show something.
   */
  findStops() {
    const stops = [];
    let acts = false;
    this.commands.forEach((line, i) => {
      const next = this.commands[i + 1];
      const word = line.split(' ')[0];
      acts ||= !PREPARES.includes(word) && !showsOnly(line);
      const endsBlock = next === undefined || this.blockOf[i + 1] !== this.blockOf[i];
      if (endsBlock || acts && !showsOnly(next)) {
        stops.push(i + 1);
        acts = false;
      }
    });
    return stops;
  }

  /** How many of the lines are the commands of the lesson. */
  followed(lines) {
    let same = 0;
    while (same < lines.length && lines[same] === this.commands[same]) {
      same++;
    }
    return same;
  }

  /** Where undo leads: to the previous stop, or back by one line if the reader has left the path. */
  undone(session) {
    const { at, lines } = session;
    return this.followed(lines) < at ? at - 1 : this.stops.findLast((stop) => stop < at) ?? at;
  }

  /** Where redo leads: to the next stop, or ahead by one line if the later lines leave the path. */
  redone(session) {
    const followed = this.followed(session.steps.map((step) => step.line));
    return this.stops.find((stop) => stop > session.at && stop <= followed) ?? session.at + 1;
  }

  /** The commands up to the next stop. */
  next(at) {
    return this.commands.slice(at, this.stops.find((stop) => stop > at));
  }
}

function readLessons(text) {
  const lessons = JSON.parse(text).map((each) => new Lesson(each));
  return Object.entries(CHAPTERS).map(([title, titles]) => ({
    title,
    lessons: title === 'More' ? lessons.filter((lesson) => !TITLES[lesson.name])
      : Object.keys(titles).map((name) => lessons.find((lesson) => lesson.name === name)).filter((lesson) => lesson),
  })).filter((chapter) => chapter.lessons.length > 0);
}

/** Names a step of a lesson after its most important command. That is a timeout, if an election runs quietly before a command. */
function stepInWords(lines) {
  const acts = lines.filter((line) => !showsOnly(line));
  const election = acts[0]?.startsWith('nodes') ? undefined : acts.find((line) => line.startsWith('quiet timeout'));
  const line = election || acts.find(isSeen) || acts[0];
  return line ? inWords(line) : 'Look at the nodes and their logs';
}

function isSeen(line) {
  return !PREPARES.includes(line.split(' ')[0]) && !showsOnly(line);
}

/** The first sentence of a lesson, without the place in the paper. */
function firstSentence(prose) {
  const sentence = /^.*?\.(?= |$)/.exec(prose.replace(/ \((§|thesis|Figure)[^)]*\)/g, ''))[0].replace(/^[^:,]{1,40}: /, '');
  return sentence[0].toUpperCase() + sentence.slice(1);
}
