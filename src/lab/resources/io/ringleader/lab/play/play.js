'use strict';
/* The page: one session, and everything shows it. */

const BEGIN = ['nodes 3', 'start 1 2 3', 'timeout 1', 'stabilize', 'quiet heartbeat 1', 'quiet stabilize'];
const PLAY_SIGN = 'M-4 -6L6 0L-4 6Z';
const PAUSE_SIGN = 'M-5 -6H-1.5V6H-5ZM1.5 -6H5V6H1.5Z';
const ADDRESS_MILLIS = 400;
const PREPARE_MILLIS = 20;
const LOG_CELL_PIXELS = 48;
/** A cell that shows only a term may be this narrow. */
const BARE_CELL_PIXELS = 19;
const LISTS = ['lessons', 'levels', 'incidents'];
/** The large buttons of the guide that go on with the cluster in the picture. The lecture view offers only these. */
const LEADS = ['new', 'crash', 'restart', 'write', 'next', 'back', 'go-on', 'again', 'ringleader'];
/** The parts of the guide that the lecture view shows. */
const STAGE_TEXTS = '.changes > *, .goal, .other, .broken, .saved, .story';
const IS_EMBEDDED = window.parent !== window;

function element(id) {
  return document.getElementById(id);
}

/** An entry shows its term and its value. */
class LogOfNode extends Replica {
  constructor(node) {
    super();
    Object.assign(this, { term: node.term, commit: node.filled, applied: node.applied, snapshot: node.base.index });
    node.log.forEach((entry) => this.append(entry.index, entry.index, entry.term));
    this.last = node.last;
    this.durable = node.durable;
    this.entries = new Map(node.log.map((entry) => [entry.index, entry]));
  }

  valueAt(index) {
    const entry = this.entries.get(index);
    // entries that were on the disk before the script began say where they are
    const isNamed = entry && entry.type === 'COMMAND' && entry.text !== entry.index + '@' + entry.term;
    return isNamed ? entry.text : entry && entry.type === 'CONFIGURATION' ? 'conf' : '';
  }

  get hasValues() {
    return [...this.entries.keys()].some((index) => this.valueAt(index));
  }

  label(index) {
    const value = this.valueAt(index);
    return svg('tspan', {}, svg('tspan', { class: 'of-term' }, super.label(index)), value ? ' ' + fit(value, 32, 8) : '');
  }
}

class App {
  constructor() {
    this.chapters = readLessons(element('lessons').textContent);
    this.levels = new Levels(element('levels').textContent);
    this.incidents = JSON.parse(element('incidents').textContent);
    this.ownSession = null; // the reader's own cluster, which waits while a lesson, a level or an incident is open
    this.calm = matchMedia('(prefers-reduced-motion: reduce)');
    this.session = new Session(engine, '');
    this.clock = new Clock(this);
    this.cluster = new ClusterPicture(element('picture'));
    this.menu = new Menu((line) => this.act(line), () => this.clock.hold(true), () => this.clock.hold(false));
    this.script = new ScriptPanel(this);
    this.guide = new Guide(this);
    this.timeLine = new TimeLine((step) => this.goTo(step));
    this.listen();
    drawHelp();
    linkToProject();
    this.setStage(location.search === STAGE_QUERY);
    if (!this.openAddress(location.hash)) {
      this.openFree();
    }
  }

  // ---- what is open

  get lesson() {
    return this.chapters.flatMap((chapter) => chapter.lessons).find((lesson) => lesson.name === this.name);
  }

  get level() {
    return this.levels.named(this.name);
  }

  get incident() {
    return this.incidents.find((incident) => incident.name === this.name);
  }

  /** Stops what goes on, and remembers the reader's own cluster. */
  leaveFor(kind, name) {
    this.clock.forget();
    this.clock.plays = false;
    this.showError('');
    if (this.kind === 'free') {
      this.ownSession = this.session;
    }
    Object.assign(this, { kind, name, difference: null, stepsToBeat: name === this.name ? this.stepsToBeat : 0 });
  }

  /** Begins a session with these lines. */
  begin(kind, name, lines) {
    this.leaveFor(kind, name);
    let error;
    if (kind === 'real') {
      Object.assign(this, tryOnTheRealRaft(engine, this.level.variant, lines));
    } else {
      this.session = new Session(engine, { level: this.level, incident: this.incident }[kind]?.variant || '');
      lines.every((line) => {
        error = this.session.run(line).error;
        return !error;
      });
    }
    this.showError(error);
    this.draw(0);
    this.showGuide();
  }

  /** Goes to the start of a level or an incident. Redo still works, unless the reader has replaced lines of the start. */
  beginAgain(start) {
    if (this.session.beginsWith(start)) {
      this.goTo(start.length);
    } else {
      this.begin(this.kind, this.name, start);
    }
  }

  /** Opens a list, or the reader's own cluster. */
  open(kind) {
    if (kind === this.kind) {
      return;
    }
    if (kind === 'free' && !this.ownSession) {
      this.openFree();
      return;
    }
    this.leaveFor(kind, '');
    if (kind === 'free') {
      this.session = this.ownSession;
    }
    this.draw(0);
    this.showGuide();
  }

  /** A new cluster, in which time passes. */
  openFree() {
    this.begin('free', '', BEGIN);
    this.clock.toggle(!this.calm.matches);
  }

  openLesson(name) {
    this.name = name;
    this.begin('lesson', name, this.lesson.next(0));
  }

  openLevel(name) {
    const level = this.levels.named(name);
    this.begin('level', level.name, level.begin);
  }

  openReal(level) {
    this.begin('real', level.name, this.session.lines);
  }

  openIncident(name) {
    this.name = name;
    this.begin('incident', name, this.incident.begin);
  }

  /** Lets the fault of the incident happen to the real Raft. */
  openRingleader(name) {
    this.name = name;
    this.begin('ringleader', name, this.incident.realBegin);
    this.carryOut([THEN, ...this.incident.then], true);
  }

  /** Returns false if the address names nothing that this page has. */
  openAddress(hash) {
    const { kind, name, lines } = fromAddress(hash) || {};
    const level = this.levels.named(name);
    const lesson = this.chapters.flatMap((chapter) => chapter.lessons).find((each) => each.name === name);
    const incident = this.incidents.find((each) => each.name === name);
    const found = { free: { name: '' }, lesson, level, real: level, challenge: level, incident, ringleader: incident }[kind];
    if (LISTS.includes(kind)) {
      this.open(kind);
    } else if (!found) {
      return false;
    } else if (kind === 'challenge') {
      this.openLevel(name);
      this.stepsToBeat = /^\d{1,4}$/.test(lines[0]) ? Number(lines[0]) : 0;
      this.guide.show();
    } else if (lines.length > 0) {
      this.begin(kind, found.name, lines);
    } else {
      const open = { lesson: this.openLesson, level: this.openLevel, incident: this.openIncident, ringleader: this.openRingleader }[kind];
      (open || this.openFree).call(this, name);
    }
    return true;
  }

  /** Switches between the whole page and the lecture view, which has only the picture and the controls. */
  setStage(isStage) {
    this.isStage = isStage;
    element('shrink').hidden = !isStage || IS_EMBEDDED;
    element('whole').hidden = !(isStage && IS_EMBEDDED);
    if (this.kind) {
      this.draw(0);
    }
  }

  /** An embedded page must not scroll, because the browser would also scroll the page around it. */
  showGuide() {
    if (!IS_EMBEDDED) {
      element('guide').scrollTop = 0;
      window.scrollTo({ top: 0, behavior: this.calm.matches ? 'auto' : 'smooth' });
    }
  }

  // ---- what the reader does

  /** Carries out a line that the reader has chosen or typed. */
  act(line) {
    this.clock.forget();
    if (line === 'stabilize' && this.session.state.messages.length > 0) {
      this.showError('');
      this.clock.carryOut([line]);
      return this.session.answer;
    }
    const answer = this.run(line, this.clock.speed);
    this.showError(answer.error);
    return answer;
  }

  actAndPlay(line) {
    this.act(line);
    this.clock.toggle(true);
  }

  /** Carries out the next commands of the lesson. */
  next() {
    this.clock.finish();
    this.carryOut(this.lesson.next(this.lesson.followed(this.session.lines)));
  }

  carryOut(lines, skips) {
    this.clock.plays = false;
    this.showError('');
    this.clock.carryOut(lines, skips);
  }

  run(line, millis) {
    const answer = this.session.run(line);
    if (!answer.error) {
      this.show(answer, this.calm.matches ? 0 : millis);
    }
    return answer;
  }

  goTo(at) {
    this.clock.forget();
    this.clock.plays = false;
    this.session.goTo(at);
    this.showError('');
    this.draw(0);
    this.prepare();
  }

  /** After how many lines undo leaves the reader. */
  get undone() {
    return this.kind === 'lesson' ? this.lesson.undone(this.session) : Math.max(0, this.session.at - 1);
  }

  undo() {
    if (this.kind === 'lesson') {
      this.clock.finish(); // undo takes back the step that is under way
    }
    this.goTo(this.undone);
  }

  redo() {
    this.goTo(this.kind === 'lesson' ? this.lesson.redone(this.session) : this.session.at + 1);
  }

  /** After undo, the engine carries out the lines again. It pauses after some milliseconds, so that the page never stands still. */
  prepare() {
    clearTimeout(this.preparing);
    this.preparing = setTimeout(() => {
      const pause = performance.now() + PREPARE_MILLIS;
      let isLeft = true;
      while (isLeft && performance.now() < pause) {
        isLeft = this.session.catchUp(1);
      }
      if (isLeft) {
        this.prepare();
      }
    }, PREPARE_MILLIS);
  }

  // ---- what is shown

  /** An error stays until the reader does something else, even while time passes. */
  showError(text = '') {
    document.querySelectorAll('.error').forEach((place) => put(place, 'text', text));
  }

  /** First the messages arrive, and then the nodes change and send others. */
  show(answer, millis) {
    clearTimeout(this.later);
    const arrived = new Set(answer.events.map((event) => / deliver id=(\d+)/.exec(event)).filter((found) => found).map((found) => Number(found[1])));
    if (this.cluster.depart(answer.state, arrived, millis * 0.45)) {
      this.later = setTimeout(() => this.draw(millis * 0.45), millis * 0.45);
    } else {
      this.draw(millis * 0.45);
    }
  }

  draw(millis) {
    clearTimeout(this.later);
    const { session } = this;
    const view = LISTS.includes(this.kind) ? 'list' : this.isStage ? 'stage' : 'whole';
    put(document.body, 'data-view', view);
    this.cluster.zoom = view === 'stage' ? parseFloat(getComputedStyle(element('picture')).fontSize) / 14 : 1;
    this.guide.show();
    this.drawNews(session);
    this.drawTransport(session);
    this.drawOptions();
    this.drawLogs(session.state);
    this.cluster.show(session.state, millis);
    this.drawProperties(session);
    this.script.show(session);
    const isOver = Boolean(this.kind === 'level' ? damageOf(this.level, session.state) : session.answer.broken || outcomeOf(session));
    if (isOver && !this.wasOver) {
      this.showGuide();
    }
    this.wasOver = isOver;
    this.timeLine.show(session);
    this.keepAddress();
  }

  drawLogs(state) {
    const picture = element('logs');
    const width = Math.min((picture.clientWidth || 600) / this.cluster.zoom, 460); // a wider picture is enlarged
    const drawn = width + JSON.stringify(state.nodes.map((node) => [node.id, node.up, node.filled, node.durable, node.base, node.log]));
    if (drawn !== this.drawnLogs) {
      this.drawnLogs = drawn;
      const shown = state.nodes.map((node) => ({ node: node.id, replica: new LogOfNode(node), up: node.up }));
      const fitting = (pixels) => Math.floor((width - LOG_MARGIN) / pixels);
      // Without values, the cells become narrower, so that long logs are shown from their beginning.
      const wanted = shown.some(({ replica }) => replica.hasValues) ? 0 : Math.max(0, ...state.nodes.map((node) => node.last));
      drawLogs(picture, shown, width, Math.max(fitting(LOG_CELL_PIXELS), Math.min(wanted, fitting(BARE_CELL_PIXELS))));
    }
  }

  drawProperties({ state }) {
    const drawn = JSON.stringify(state.properties);
    if (drawn !== this.drawnProperties) {
      this.drawnProperties = drawn;
      element('properties').replaceChildren(...state.properties.map((property) => html('li', { class: property.holds ? 'holds' : 'broken' },
        html('details', property.holds ? {} : { open: '' }, html('summary', {}, html('b', {}, property.name), html('small', {}, property.section),
          html('span', { class: 'unseen' }, property.holds ? ' holds' : ' is broken')), html('p', {}, property.says)))));
    }
  }

  drawNews(session) {
    // The lecture view has no guide, so its most important sentences stand above the picture.
    const guided = this.isStage ? [...this.guide.box.querySelectorAll(STAGE_TEXTS)].map((part) => part.textContent) : [];
    const isStory = this.isStage && Boolean(this.guide.box.querySelector('.story'));
    const lines = isStory ? guided : guided.length > 0 ? [guided[0], guided.slice(1, 4).join(' ')] : newsOf(session);
    const text = lines.join('\n');
    element('news').classList.toggle('broken', this.isStage && Boolean(this.guide.box.querySelector('.broken')));
    element('news').classList.toggle('long', isStory);
    if (text !== this.drawnNews) {
      this.drawnNews = text;
      element('news').replaceChildren(...lines.map((line) => html('p', {}, line)));
    }
  }

  /** The lecture view has no guide, so the choices of an incident stand among its controls. */
  drawOptions() {
    const choices = this.isStage ? [...this.guide.box.querySelectorAll('[data-work^=choice]')] : [];
    const drawn = choices.map((choice) => choice.textContent).join();
    if (drawn !== this.drawnOptions) {
      this.drawnOptions = drawn;
      element('options').replaceChildren(...choices.map((choice) => html('button', { 'data-option': choice.dataset.work }, choice.textContent)));
    }
  }

  drawTransport(session) {
    const { plays } = this.clock;
    put(element('play').querySelector('path'), 'd', plays ? PAUSE_SIGN : PLAY_SIGN);
    put(element('play').querySelector('span'), 'text', plays ? 'Pause' : 'Let time pass');
    const { large } = this.guide;
    element('lead').hidden = !this.isStage || !LEADS.includes(large?.dataset.work);
    put(element('lead'), 'text', large ? large.firstChild.textContent : '');
    const next = nextEvent(session.state);
    put(element('step-what'), 'text', next === 'deliver' ? 'deliver' : next.startsWith('h') ? 'heartbeat' : next);
    element('step').disabled = !next;
    element('write').disabled = !leaderOf(session.state);
    element('undo').disabled = this.undone === session.at && !this.clock.isBusy;
    element('redo').disabled = session.at === session.steps.length;
    document.querySelectorAll('nav [data-open]').forEach((button) => {
      const isOpen = { lesson: 'lessons', level: 'levels', real: 'levels', incident: 'incidents', ringleader: 'incidents' }[this.kind] || this.kind;
      put(button, 'aria-pressed', isOpen === button.dataset.open);
    });
  }

  /** Browsers allow only so many changes of the address in a minute. */
  keepAddress() {
    if (!this.keeping) {
      this.keeping = setTimeout(() => this.writeAddress(), this.clock.plays ? 5 * ADDRESS_MILLIS : ADDRESS_MILLIS);
    }
  }

  writeAddress() {
    clearTimeout(this.keeping);
    this.keeping = 0;
    const address = toAddress(this.kind, this.name, LISTS.includes(this.kind) ? [] : this.session.lines);
    element('whole').href = linkTo(address);
    if (!IS_EMBEDDED) { // an embedded page begins as its author wanted, each time that it is loaded
      history.replaceState(null, '', linkTo(address, this.isStage ? STAGE_QUERY : ''));
    }
    return address;
  }

  // ---- input

  listen() {
    const buttons = {
      play: () => this.clock.toggle(), step: () => this.step(), write: () => this.write(),
      undo: () => this.undo(), redo: () => this.redo(),
      'help-open': () => element('help').showModal(),
      lead: () => this.guide.large?.click(), enlarge: () => this.setStage(true), shrink: () => this.setStage(false),
      options: (click) => this.guide.works.get(click.target.dataset.option)?.(),
      'copy-script': () => copy(element('copy-script'), this.session.script('Write here what this script shows.')),
      'copy-address': () => copyLink(element('copy-address'), linkTo(this.writeAddress())),
      'copy-embed': () => copyLink(element('copy-embed'), embedCode(this.writeAddress())),
    };
    Object.entries(buttons).forEach(([id, work]) => element(id).addEventListener('click', work));
    document.querySelectorAll('nav [data-open]').forEach((button) => button.addEventListener('click', () => this.open(button.dataset.open)));
    element('speed').addEventListener('change', (change) => { this.clock.speed = Number(change.target.value); });
    element('picture').addEventListener('pointerdown', (press) => { this.pressed = press.target.closest('[role=button]'); });
    element('picture').addEventListener('click', (click) => this.choose(this.pressed || click.target.closest('[role=button]')));
    element('picture').addEventListener('keydown', (key) => {
      if (key.key === 'Enter' || key.key === ' ') {
        key.preventDefault();
        key.stopPropagation();
        this.choose(key.target.closest('[role=button]'));
      }
    });
    document.addEventListener('click', (click) => {
      const word = click.target.closest('.word');
      if (word) {
        this.menu.open(word, { title: word.textContent, text: WORDS[word.dataset.word], items: [] });
      }
    });
    window.addEventListener('keydown', (key) => this.onKey(key));
    window.addEventListener('resize', () => this.draw(0));
    window.addEventListener('hashchange', (change) => this.openAddress(new URL(change.newURL).hash));
  }

  onKey(key) {
    if (document.querySelector('dialog[open]') || key.ctrlKey || key.metaKey || key.altKey) {
      return;
    }
    if (key.key === 'Escape' && !element('shrink').hidden) {
      this.setStage(false);
    }
    if (key.target.matches('input, select') || LISTS.includes(this.kind) && key.key !== '?') {
      return;
    }
    const isButton = key.target.matches('button, summary');
    const work = {
      n: () => (this.isStage && element('lead').hidden ? null : this.guide.large?.click()), f: () => this.setStage(!this.isStage),
      s: () => this.step(), w: () => this.write(), u: () => this.undo(),
      r: () => this.redo(), '/': () => element('line').focus(), '?': () => element('help').showModal(),
      ' ': isButton ? undefined : () => this.clock.toggle(),
    }[key.key];
    if (work) {
      key.preventDefault();
      work();
    }
  }

  step() {
    const next = nextEvent(this.session.state);
    if (next) {
      this.clock.plays = false;
      this.act(next);
    }
  }

  write() {
    const leader = leaderOf(this.session.state);
    if (leader) {
      this.act('propose ' + leader.id + ' ' + nextValue(this.session.state));
    }
  }

  /** Opens the menu of what the reader has chosen in the picture. */
  choose(chosen) {
    this.pressed = null;
    const { state } = this.session;
    if (chosen?.dataset.node) {
      this.menu.open(chosen, menuOfNode(state.nodes.find((node) => node.id === Number(chosen.dataset.node)), state));
    } else if (chosen?.dataset.link) {
      this.menu.open(chosen, menuOfLink(...chosen.dataset.link.split(' ').map(Number), state));
    } else if (chosen?.dataset.message) {
      const message = state.messages.find((each) => each.id === Number(chosen.dataset.message));
      if (message) {
        this.menu.open(chosen, menuOfMessage(message, state));
      }
    }
  }
}

function drawHelp() {
  const signs = [[ASKS, 'asks for a vote'], [CHECK, 'yes'], [CROSS, 'no'], [LIST, 'entries for the log'], [HEART, 'heartbeat, and the answer to it']];
  element('signs').append(...signs.flatMap(([path, words]) => [
    html('dt', {}, svg('svg', { viewBox: '-12 -12 24 24', width: 24, height: 24, 'aria-hidden': 'true' },
      svg('g', { class: 'dot term0' }, svg('circle', { class: 'body', r: DOT_RADIUS }), svg('path', { class: 'sign-of', d: path })))),
    html('dd', {}, words)]));
  element('commands').append(...Object.entries(COMMANDS).flatMap(([name, [follows, does]]) => [
    html('dt', {}, html('code', {}, (name + ' ' + follows).trim())), html('dd', {}, does)]));
}

const app = new App();
