'use strict';
/* The lines of the script so far, with what the engine answered to each. */

const NOTHING_YET = {
  trace: [], events: [],
  state: { millis: 0, nodes: [], messages: [], cuts: [], properties: [] },
};

/**
 * The reader may go back to any line. The lines after it stay until the reader does something else, so that redo works.
 * The engine has one cluster only. So after going back, the engine carries out the lines again, but not before the next
 * line needs it.
 */
class Session {
  /** @param variant the name of a variant of Raft, or an empty text for the real one */
  constructor(engine, variant) {
    this.engine = engine;
    this.variant = variant;
    this.steps = []; // each has a line, and the answer of the engine to it
    this.at = 0; // the reader is after so many steps
    this.done = 0; // the engine has carried out so many steps
  }

  get answer() {
    return this.at > 0 ? this.steps[this.at - 1].answer : NOTHING_YET;
  }

  get state() {
    return this.answer.state;
  }

  get lines() {
    return this.steps.slice(0, this.at).map((step) => step.line);
  }

  /** Whether the session begins with these lines. Lines that the reader has undone count, too. */
  beginsWith(lines) {
    return lines.every((line, i) => this.steps[i]?.line === line);
  }

  /** Whether the reader has carried out exactly these lines. */
  isAfter(lines) {
    return this.at === lines.length && this.beginsWith(lines);
  }

  /** Carries out a line. If the answer has an error, nothing has changed. */
  run(line) {
    this.catchUp();
    const answer = JSON.parse(this.engine.run(line));
    if (answer.failed) {
      Session.running = null; // the cluster is gone, so the next line needs a new one
    } else if (!answer.error) {
      this.steps.length = this.at;
      this.steps.push({ line, answer });
      this.at++;
      this.done++;
    }
    return answer;
  }

  /**
   * Carries out lines until one is not possible, and returns a sentence about that line. From the line "skipsFrom" on, such
   * lines are left out instead.
   */
  runAll(lines, skipsFrom) {
    for (const line of lines) {
      const { error } = this.run(line);
      if (error && !this.lines.includes(skipsFrom)) {
        return 'The page has stopped before the line “' + line + '”. ' + error;
      }
    }
    return '';
  }

  /** Brings the engine to where the reader is, but carries out at most so many lines. Returns whether lines are left. */
  catchUp(most = Infinity) {
    if (Session.running !== this || this.done > this.at) {
      this.engine.open(this.variant);
      Session.running = this;
      this.done = 0;
    }
    if (this.done < this.at) {
      const again = this.steps.slice(this.done, Math.min(this.at, this.done + most));
      // a line that was folded tells its events at slightly other times than the lines that it replaces
      JSON.parse(this.engine.replay(again.map((step) => step.line).join('\n'))).steps
        .forEach(({ events }, i) => { again[i].answer.events = events; });
      this.done += again.length;
    }
    return this.done < this.at;
  }

  goTo(at) {
    this.at = Math.max(0, Math.min(this.steps.length, at));
  }

  /** Writes one line in place of the last lines, which together did the same. */
  fold(from, line) {
    const folded = this.steps.slice(from, this.at).map((step) => step.answer);
    const isQuiet = line.startsWith('quiet ');
    const answer = { ...folded[folded.length - 1],
      trace: isQuiet ? [] : folded.flatMap((each) => each.trace), events: folded.flatMap((each) => each.events) };
    this.steps.splice(from, this.steps.length - from, { line, answer });
    this.at = from + 1;
    this.done = this.at;
  }

  /**
   * The session as a file for src/lab/course/lessons: a text, then blocks of commands with their trace. The trace is that
   * of the real Raft, because the file is a test of it.
   */
  script(prose) {
    let session = this;
    if (this.variant !== '') {
      session = new Session(this.engine, '');
      this.lines.forEach((line) => session.run(line));
    }
    const blocks = [];
    let commands = [];
    session.steps.slice(0, session.at).forEach(({ line, answer }, i) => {
      commands.push(line);
      if (answer.trace.length > 0 || i === session.at - 1) {
        blocks.push([...commands, '----', ...answer.trace].join('\n'));
        commands = [];
      }
    });
    return prose + '\n\n' + blocks.join('\n\n') + '\n';
  }
}

Session.running = null;

/* The address holds what is open and the lines: #lesson/lost-leader/nodes+3;start+1+2+3 */

function toAddress(kind, name, lines) {
  return '#' + kind + '/' + name + '/' + lines.map((line) => encodeURIComponent(line).replace(/%20/g, '+')).join(';');
}

/** Undefined if the text is not such an address. */
function fromAddress(hash) {
  const parts = /^#(free|lessons?|levels?|real|challenge|incidents?|ringleader)\/([\w-]*)\/(.*)$/.exec(hash);
  if (!parts) {
    return undefined;
  }
  try {
    return { kind: parts[1], name: parts[2],
      lines: parts[3].split(';').filter((line) => line).map((line) => decodeURIComponent(line.replace(/\+/g, ' ')).replace(/\s/g, ' ')) };
  } catch {
    return undefined; // the address was cut within a letter
  }
}
