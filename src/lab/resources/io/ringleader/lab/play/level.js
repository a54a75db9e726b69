'use strict';
/* "Break it": Raft without one of its rules. The reader wins when the property that the level names is broken. */

class Levels {
  /**
   * @param hints by variant: how many hints the reader has asked for
   * @param revealed by variant: true if the reader has asked for the missing rule
   */
  constructor(text, { hints = {}, revealed = {} } = {}) {
    Object.assign(this, { all: JSON.parse(text), hints, revealed });
  }

  /** Older links name a level by its variant. */
  named(name) {
    return this.all.find((level) => level.name === name || level.variant === name);
  }

  after(level) {
    return this.all[this.all.indexOf(level) + 1];
  }

  isSolved(level) {
    return solved().includes(level.variant);
  }

  solve(level) {
    if (!this.isSolved(level)) {
      remember([...solved(), level.variant]);
    }
  }

  /** Each step of the solution has two hints: first why it helps, then its commands. */
  hintsOf(level) {
    const asked = this.hints[level.variant] || 0;
    return level.steps.slice(0, Math.ceil(asked / 2))
      .map((step, k) => ({ text: step.hint, commands: 2 * k + 2 <= asked ? step.commands : null }));
  }

  hasMoreHints(level) {
    return (this.hints[level.variant] || 0) < 2 * level.steps.length;
  }

  askForHint(level) {
    this.hints[level.variant] = (this.hints[level.variant] || 0) + 1;
  }
}

/** The property that the level names, if it is broken in this state. */
function damageOf(level, state) {
  return state.properties.find((property) => property.name === level.property && !property.holds);
}

/** How many lines the reader needed to win. Lines that only show something do not count. */
function stepsToBreak(level, session) {
  const end = session.steps.findIndex((step) => damageOf(level, step.answer.state)) + 1;
  return Math.max(1, session.lines.slice(level.begin.length, end).filter((line) => !showsOnly(line)).length);
}

/** Whether the reader is at the start of the level, or has since carried out only the commands of the hints. */
function followsHints(level, lines) {
  const path = [...level.begin, ...level.steps.flatMap((step) => step.commands)];
  const done = lines.filter((line) => !showsOnly(line));
  return done.length >= level.begin.length && done.every((line, i) => line === path[i]);
}

const SOLVED = 'ringleader.solved';

/** Some browsers keep nothing for a page that is a file. Then only the check marks are missing. */
function solved() {
  try {
    return JSON.parse(localStorage.getItem(SOLVED) || '[]');
  } catch {
    return [];
  }
}

function remember(variants) {
  try {
    localStorage.setItem(SOLVED, JSON.stringify(variants));
  } catch {
    // see above
  }
}

/**
 * Carries out the lines with the variant and with the real Raft. Returns the session of the real Raft, and the first line at
 * which the two did different things.
 */
function tryOnTheRealRaft(engine, variant, lines) {
  const broken = new Session(engine, variant);
  const traces = lines.map((line) => broken.run(line).trace || []);
  const session = new Session(engine, '');
  let difference = null;
  lines.forEach((line, i) => {
    const answer = session.run(line);
    const trace = answer.trace || [];
    if (!difference && trace.join('\n') !== traces[i].join('\n')) {
      const same = trace.findIndex((each, k) => each !== traces[i][k]);
      const from = same < 0 ? trace.length : same;
      difference = { at: session.at, line, real: answer.error ? [answer.error] : trace.slice(from, from + 3), broken: traces[i].slice(from, from + 3) };
    }
  });
  return { session, difference };
}
