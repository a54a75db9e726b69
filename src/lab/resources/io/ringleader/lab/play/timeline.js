'use strict';
/* The diagram of the trace viewer. It is made only while the reader has opened it. */

const TIME_LINE_ROW_PIXELS = 20;
const FIRST_LINE = 'trace\n';

class TimeLine {
  /** @param onStep called with the number of the step in which a chosen event happened */
  constructor(onStep) {
    this.box = element('time-line');
    this.filter = { partition: 0, heartbeats: false, messages: true, log: true, disk: true, clients: true };
    this.steps = [];
    this.ends = []; // the number of events up to each step
    this.diagram = new Diagram(new Model(FIRST_LINE), null, (i) => onStep(this.ends.findIndex((end) => i < end) + 1));
    this.box.addEventListener('toggle', () => {
      this.diagram.layout = null; // nothing to draw while it is closed
      this.show(this.session);
    });
    window.addEventListener('resize', () => this.draw());
  }

  show(session) {
    this.session = session;
    if (!this.box.open || this.planned) {
      return;
    }
    this.planned = true;
    requestAnimationFrame(() => {
      this.planned = false;
      this.draw();
    });
  }

  draw() {
    if (!this.box.open) {
      return;
    }
    const steps = this.session.steps.slice(0, this.session.at);
    if (steps.length !== this.steps.length || steps.some((step, i) => step !== this.steps[i])) {
      this.steps = steps;
      const events = steps.map((step) => step.answer.events);
      let end = 0;
      this.ends = events.map((each) => (end += each.length));
      this.diagram.model = new Model(FIRST_LINE + events.flat().join('\n'));
      this.diagram.history = new History(this.diagram.model);
    }
    const { model } = this.diagram;
    if (model.events.length > 0) {
      this.diagram.selected = model.events.length - 1;
      this.diagram.use(new Layout(model, this.filter, TIME_LINE_ROW_PIXELS, this.diagram.charactersThatFit(this.filter)));
      element('scroll').scrollTop = element('scroll').scrollHeight;
    }
  }
}
