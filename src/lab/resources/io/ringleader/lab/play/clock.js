'use strict';
/* Time: lets it pass, and carries out lines slowly enough that the messages can be seen. */

const STEP_MILLIS = 50; // as in the command "pass"
const MOST_HOPS = 12; // of one "stabilize" that are worth watching
const MOST_PASSED_MILLIS = 10000; // in one line, so that undo never repeats hours at once

class Clock {
  constructor(app) {
    this.app = app;
    this.plays = false;
    this.lines = []; // still to carry out
    this.settling = -1; // the number of the step at which a "stabilize" began, of which some hops are done
    this.held = false;
    this.timer = 0;
    this.speed = 800;
  }

  get isBusy() {
    return this.lines.length > 0;
  }

  /** Only the course of an incident leaves out lines. */
  get runsIncident() {
    return this.isBusy && this.skips;
  }

  /** The lines of the session as they will be when the rest is carried out. */
  get finalLines() {
    const { lines } = this.app.session;
    return [...lines.slice(0, this.settling < 0 ? lines.length : this.settling), ...this.lines];
  }

  toggle(plays = !this.plays) {
    this.plays = plays;
    this.finish();
    this.schedule(0);
    this.app.draw(0);
  }

  /** While a menu is open, time stands still. */
  hold(held) {
    this.held = held;
    this.schedule(this.speed / 2);
  }

  /**
   * Carries out lines one after the other.
   *
   * @param skips whether a line that is not possible is left out. Otherwise such a line is the last one
   */
  carryOut(lines, skips = false) {
    this.finish();
    this.skips = skips;
    this.lines = [...lines];
    this.beat();
  }

  /** Carries out the rest at once. */
  finish() {
    while (this.lines.length > 0) {
      this.next(0);
    }
  }

  /** Forgets the rest, because the reader does something else. */
  forget() {
    this.lines = [];
    this.settling = -1;
  }

  schedule(millis) {
    clearTimeout(this.timer);
    if (!this.held && (this.plays || this.isBusy)) {
      this.timer = setTimeout(() => this.beat(), millis);
    }
  }

  beat() {
    clearTimeout(this.timer);
    if (this.held) {
      return;
    }
    if (this.isBusy) {
      this.next(this.speed);
    } else if (this.plays) {
      this.pass();
    }
    const quiet = this.app.session.state.messages.length === 0;
    this.schedule(this.plays && !this.isBusy && quiet ? this.speed / 8 : this.speed);
  }

  // ---- lines to carry out

  next(millis) {
    const { session } = this.app;
    const line = this.lines[0];
    if (line === 'stabilize' && millis > 0 && session.state.messages.length > 0) {
      this.hop(millis);
      return;
    }
    this.lines.shift();
    const from = this.settling;
    this.settling = -1;
    const answer = this.app.run(line, millis);
    if (answer.error && !this.skips) {
      this.lines = [];
      this.app.showError(answer.error);
    } else if (!answer.error && from >= 0) {
      session.fold(from, line);
      this.app.draw(0);
    }
    // what changes nothing that can be seen takes no time
    if (millis > 0 && this.isBusy && (!isSeen(line) || showsOnly(this.lines[0]))) {
      this.next(millis);
    }
  }

  /** One of the rounds of messages that "stabilize" consists of. */
  hop(millis) {
    const { session } = this.app;
    if (this.settling < 0) {
      this.settling = session.at;
    }
    this.app.run('deliver', millis);
    if (session.state.messages.length === 0 || session.at - this.settling >= MOST_HOPS) {
      const from = this.settling;
      if (session.state.messages.length > 0) {
        this.app.run('stabilize', millis);
      }
      session.fold(from, 'stabilize');
      this.settling = -1;
      this.lines.shift();
      this.app.draw(millis / 2);
    }
  }

  // ---- time passes

  /** The next moment of "pass": messages in flight arrive. If there are none, the clock moves, and all nodes notice it. */
  pass() {
    const { session } = this.app;
    if (session.state.messages.length > 0) {
      this.app.run('deliver', this.speed);
    } else if (!this.app.run('time ' + STEP_MILLIS, 0).error) {
      this.app.run('tick', this.speed);
    }
    if (session.state.messages.length === 0) {
      foldTime(session);
    }
  }
}

/**
 * Writes "pass 150" in place of three times "time 50", "tick" and "deliver" until nothing is in flight: this is what "pass"
 * does. If only heartbeats were sent, it is quiet.
 */
function foldTime(session) {
  const line = (back) => (session.steps[session.at - back] || { line: '' }).line;
  let hops = 0;
  while (line(hops + 1) === 'deliver') {
    hops++;
  }
  if (line(hops + 1) !== 'tick' || line(hops + 2) !== 'time ' + STEP_MILLIS) {
    if (hops > 0) {
      session.fold(session.at - hops, 'stabilize');
    }
    return;
  }
  let from = session.at - hops - 2;
  const trace = session.steps.slice(from, session.at).flatMap((step) => step.answer.trace);
  const command = trace.every((each) => each.includes('Heartbeat')) ? 'quiet pass ' : 'pass ';
  let millis = STEP_MILLIS;
  const before = (session.steps[from - 1] || { line: '' }).line;
  const passed = before.startsWith(command) ? Number(before.slice(command.length)) : 0;
  if (passed > 0 && passed < MOST_PASSED_MILLIS) {
    millis += passed;
    from--;
  }
  session.fold(from, command + millis);
}
