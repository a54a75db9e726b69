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
const STAGE_TEXTS = '.changes > *, .verdict, .goal, .other, .broken, .saved, .story, [data-summary]';
const BROKEN_LINK = 'This link is cut off, or names nothing that this page has. So the page shows your own cluster.';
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
    // An embedded page begins as its author wanted, each time that it is loaded.
    this.shelf = new Shelf(() => (IS_EMBEDDED ? null : sessionStorage));
    this.levels = new Levels(element('levels').textContent, this.shelf.help);
    this.incidents = JSON.parse(element('incidents').textContent);
    this.work = null; // the open work of the shelf; null while a list is open
    this.focus = new FocusKeeper();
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
    this.followAddress();
  }

  // ---- what is open

  get lesson() {
    return this.subjectOf('lesson', this.name);
  }

  get level() {
    return this.subjectOf('level', this.name);
  }

  get incident() {
    return this.subjectOf('incident', this.name);
  }

  /** Returns the lesson, level or incident; undefined if the page has none with this name. */
  subjectOf(kind, name) {
    switch (kind) {
      case 'free': return { name: '', title: 'Your own cluster', begin: BEGIN };
      case 'lesson': return this.chapters.flatMap((chapter) => chapter.lessons).find((lesson) => lesson.name === name);
      case 'level': case 'real': case 'challenge': return this.levels.named(name);
      case 'incident': case 'ringleader': return this.incidents.find((incident) => incident.name === name);
      default: return undefined;
    }
  }

  /** Returns the lines that a work begins with. */
  startOf(kind, name) {
    const subject = this.subjectOf(kind, name);
    return kind === 'lesson' ? subject.next(0) : kind === 'ringleader' ? subject.realBegin : subject.begin;
  }

  /** Opens a list, or the last work of the reader in a lesson, a level, an incident or the own cluster. */
  open(kind, name = '') {
    const work = this.shelf.find(kind, name);
    if (kind === this.kind && name === this.name) {
      return;
    }
    if (work || LISTS.includes(kind)) {
      this.enter(kind, name, work);
    } else {
      this.openNew(kind, name);
    }
  }

  /** In a new own cluster, time passes. The real Raft meets the fault of an incident without the reader. */
  openNew(kind, name = '') {
    this.begin(kind, name, this.startOf(kind, name));
    if (kind === 'free') {
      this.clock.toggle(!this.calm.matches);
    } else if (kind === 'ringleader') {
      this.carryOut([THEN, ...this.incident.then], true);
    }
  }

  /** Begins a work with these lines. An earlier work of the same place stays on the shelf, for the browser's Back. */
  begin(kind, name, lines, more = {}) {
    const real = kind === 'real' ? tryOnTheRealRaft(engine, this.levels.named(name).variant, lines) : {};
    this.enter(kind, name, { kind, name, lines, at: lines.length, ...real, ...more });
  }

  /** Ends what goes on, and shows the work. A list has no work. Each place is an entry in the browser's history. */
  enter(kind, name, work = null) {
    const addsEntry = !this.followsAddress && !IS_EMBEDDED;
    this.clock.plays = false;
    this.clock.finish();
    if (addsEntry) {
      this.writeAddress();
      history.pushState(null, '');
    } else {
      this.saveWork();
    }
    Object.assign(this, { kind, name, work });
    this.showError('');
    if (work) {
      this.resume(work);
    }
    this.writeAddress();
    this.draw(0);
    this.showGuide();
  }

  resume(work) {
    if (!work.session) {
      const hasVariant = work.kind === 'level' || work.kind === 'incident';
      work.session = new Session(engine, hasVariant ? this.subjectOf(work.kind, work.name).variant : '');
      put(element('notice'), 'text', work.session.runAll(work.lines, THEN));
      work.session.goTo(work.at);
    }
    this.session = work.session;
    this.shelf.put(work);
  }

  saveWork() {
    if (this.work) {
      const { finalLines, isBusy } = this.clock;
      Object.assign(this.work, { lines: isBusy ? finalLines : this.session.steps.map((step) => step.line), at: finalLines.length });
    }
    this.shelf.save();
  }

  /** Begins a new work at the start. Redo repeats the old lines, unless they came from a link with another start. */
  beginAgain() {
    const start = this.startOf(this.kind, this.name);
    const lines = this.session.beginsWith(start) ? this.session.steps.map((step) => step.line) : start;
    this.begin(this.kind, this.name, lines, { at: start.length, stepsToBeat: this.work.stepsToBeat });
  }

  /** Opens what the address names: at the start, after the browser's Back or Forward, and for a pasted link. */
  followAddress() {
    const { hash } = location;
    const { kind, name, lines } = fromAddress(hash) ?? {};
    const subject = this.subjectOf(kind, name);
    const work = history.state?.work && this.shelf.find(kind, name, history.state.work);
    this.followsAddress = true;
    if (work) {
      this.enter(kind, name, work); // the work may be newer than the address
    } else if (LISTS.includes(kind)) {
      this.open(kind);
    } else if (!subject) {
      this.open('free');
      put(element('notice'), 'text', hash ? BROKEN_LINK : '');
    } else if (kind === 'challenge') {
      this.begin('level', subject.name, subject.begin, { stepsToBeat: /^\d{1,4}$/.test(lines[0]) ? Number(lines[0]) : 0 });
    } else if (lines.length > 0) {
      this.begin(kind, subject.name, lines);
    } else {
      this.open(kind, subject.name);
    }
    this.followsAddress = false;
    this.writeAddress();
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

  /** Carries out a line that the reader has chosen or typed. An incident takes its whole course first, so that it has a verdict. */
  act(line) {
    if (this.clock.runsIncident) {
      this.clock.finish();
    }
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
    this.session.goTo(Math.max(this.earliest, at));
    this.showError('');
    this.draw(0);
    this.prepare();
  }

  /** The reader cannot take back the start of a level or an incident. */
  get earliest() {
    const start = this.work && this.kind !== 'free' && this.kind !== 'lesson' ? this.startOf(this.kind, this.name) : [];
    return this.session.beginsWith(start) ? start.length : 0;
  }

  /** After how many lines undo leaves the reader. */
  get undone() {
    return this.kind === 'lesson' ? this.lesson.undone(this.session) : Math.max(this.earliest, this.session.at - 1);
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
    put(element('notice'), 'text', '');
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
    put(document.body, 'data-kind', this.kind);
    this.cluster.zoom = view === 'stage' ? parseFloat(getComputedStyle(element('picture')).fontSize) / 14 : 1;
    this.guide.show();
    this.drawTitle(session);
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
    this.focus.keep();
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

  /** Only the lecture view shows this title. */
  drawTitle({ variant }) {
    const raft = !variant ? 'The real Raft' : this.kind === 'level' ? 'Raft without one of its rules' : 'Raft with the weakness of this report';
    put(element('stage-title'), 'text', this.work ? this.subjectOf(this.kind, this.name).title + ' · ' + raft : '');
  }

  drawNews(session) {
    // The lecture view has no guide, so its most important sentences stand above the picture.
    const guided = this.isStage ? [...this.guide.box.querySelectorAll(STAGE_TEXTS)].map((part) => part.dataset.summary ?? part.textContent) : [];
    const isStory = this.isStage && Boolean(this.guide.box.querySelector('.story'));
    const details = guided.length === 1 && this.kind === 'level' ? newsOf(session) : guided.slice(1, 4); // a goal alone tells no news
    const lines = isStory ? guided : guided.length > 0 ? [guided[0], details.join(' ')] : newsOf(session);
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
    this.saveWork();
    const address = toAddress(this.kind, this.name, this.work ? this.clock.finalLines : []);
    element('whole').href = linkTo(address);
    if (!IS_EMBEDDED) {
      history.replaceState({ work: this.work?.id }, '', linkTo(address, this.isStage ? STAGE_QUERY : ''));
    }
    return address;
  }

  // ---- input

  listen() {
    const buttons = {
      play: () => this.clock.toggle(), step: () => this.step(), write: () => this.write(),
      undo: () => this.undo(), redo: () => this.redo(),
      'help-open': () => element('help').showModal(),
      lead: (click) => this.guide.press(this.guide.large, click), enlarge: () => this.setStage(true), shrink: () => this.setStage(false),
      options: (click) => click.detail < 2 && this.guide.works.get(click.target.dataset.option)?.(),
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
    window.addEventListener('popstate', () => this.followAddress());
    window.addEventListener('pagehide', () => this.saveWork());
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
    if (this.clock.runsIncident) {
      this.clock.finish(); // the rest of the incident is the next step
    } else if (next) {
      this.clock.plays = false;
      this.act(next);
    }
  }

  write() {
    if (this.clock.runsIncident) {
      this.clock.finish(); // afterwards, another node may lead
    }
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
