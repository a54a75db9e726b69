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
      acts ||= !PREPARES.includes(word) && !SHOWS_ONLY.includes(word);
      const endsBlock = next === undefined || this.blockOf[i + 1] !== this.blockOf[i];
      if (endsBlock || acts && !SHOWS_ONLY.includes(next.split(' ')[0])) {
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
