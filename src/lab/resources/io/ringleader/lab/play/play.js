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
const LEADS = ['new', 'crash', 'restart', 'write', 'next', 'back', 'go-on'];
const IS_EMBEDDED = window.parent !== window;

function element(id) {
  return document.getElementById(id);
}

/** An entry shows its term and its value. */
class LogOfNode extends Replica {
  /** @param others a node that is down does not know what is committed, so its log shows what the other nodes know */
  constructor(node, others) {
    super();
    Object.assign(this, { term: node.term, commit: node.commit, applied: node.applied, snapshot: node.base.index });
    node.log.forEach((entry) => this.append(entry.index, entry.index, entry.term));
    this.last = node.last;
    this.durable = node.durable;
    this.entries = new Map(node.log.map((entry) => [entry.index, entry]));
    if (!node.up) {
      this.commit = Math.max(0, ...others.flatMap((other) => other.log)
        .filter((entry) => entry.index <= Math.max(...others.map((other) => other.commit)) && this.termAt(entry.index) === entry.term)
        .map((entry) => entry.index));
    }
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
    this.ownLines = BEGIN; // of the reader's own cluster, which waits while a lesson, a level or an incident is open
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
    if (this.kind === 'free') {
      this.ownLines = this.session.lines;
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
    element('error').textContent = error || '';
    this.draw(0);
    this.showGuide();
  }

  /** Opens a list, or the reader's own cluster. */
  open(kind) {
    if (kind !== 'free') {
      this.leaveFor(kind, '');
      this.draw(0);
      this.showGuide();
    } else if (this.kind === 'free' || this.ownLines === BEGIN) {
      this.openFree();
    } else {
      this.begin('free', '', this.ownLines);
    }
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
      this.clock.carryOut([line]);
      return this.session.answer;
    }
    return this.run(line, this.clock.speed);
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
    this.clock.carryOut(lines, skips);
  }

  run(line, millis) {
    const answer = this.session.run(line);
    element('error').textContent = answer.error || '';
    if (!answer.error) {
      this.show(answer, this.calm.matches ? 0 : millis);
    }
    return answer;
  }

  goTo(at) {
    this.clock.forget();
    this.clock.plays = false;
    this.session.goTo(at);
    this.draw(0);
    this.prepare();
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

  /** What happens next if nobody interferes: messages arrive, or a node notices that its time has come. */
  nextEvent() {
    const { state } = this.session;
    if (state.messages.length > 0) {
      return 'deliver';
    }
    const first = state.nodes.filter((node) => node.up && node.timeoutMillis > 0).sort((a, b) => a.timeoutMillis - b.timeoutMillis)[0];
    return first ? (first.role === 'LEADER' ? 'heartbeat ' : 'timeout ') + first.id : '';
  }

  // ---- what is shown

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
    this.drawLogs(session.state);
    this.cluster.show(session.state, millis);
    this.drawProperties(session);
    this.script.show(session);
    const isOver = Boolean(session.answer.broken || outcomeOf(session));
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
    const drawn = width + JSON.stringify(state.nodes.map((node) => [node.id, node.up, node.commit, node.durable, node.base, node.log]));
    if (drawn !== this.drawnLogs) {
      this.drawnLogs = drawn;
      const shown = state.nodes.map((node) => ({ node: node.id, replica: new LogOfNode(node, state.nodes), up: node.up }));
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
    const guided = this.isStage ? [...this.guide.box.querySelectorAll('.changes > *, .goal, .broken, .saved')].map((part) => part.textContent) : [];
    const lines = guided.length > 0 ? [guided[0], guided.slice(1, 4).join(' ')] : newsOf(session);
    const text = lines.join('\n');
    element('news').classList.toggle('broken', this.isStage && Boolean(this.guide.box.querySelector('.broken')));
    if (text !== this.drawnNews) {
      this.drawnNews = text;
      element('news').replaceChildren(...lines.map((line) => html('p', {}, line)));
    }
  }

  drawTransport(session) {
    const { plays } = this.clock;
    put(element('play').querySelector('path'), 'd', plays ? PAUSE_SIGN : PLAY_SIGN);
    put(element('play').querySelector('span'), 'text', plays ? 'Pause' : 'Let time pass');
    const { large } = this.guide;
    element('lead').hidden = !this.isStage || !LEADS.includes(large?.dataset.work);
    put(element('lead'), 'text', large ? large.firstChild.textContent : '');
    const next = this.nextEvent();
    put(element('step-what'), 'text', next === 'deliver' ? 'deliver' : next.startsWith('h') ? 'heartbeat' : next);
    element('step').disabled = !next;
    element('write').disabled = !leaderOf(session.state);
    element('undo').disabled = session.at === 0;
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
      undo: () => this.goTo(this.session.at - 1), redo: () => this.goTo(this.session.at + 1),
      'help-open': () => element('help').showModal(),
      lead: () => this.guide.large?.click(), enlarge: () => this.setStage(true), shrink: () => this.setStage(false),
      'copy-script': () => copy(element('copy-script'), this.session.script('Write here what this script shows.')),
      'copy-address': () => copy(element('copy-address'), linkTo(this.writeAddress())),
      'copy-embed': () => copy(element('copy-embed'), embedCode(this.writeAddress())),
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
    if (document.querySelector('dialog[open]') || key.ctrlKey || key.metaKey || key.altKey || key.target.matches('input, select')) {
      return;
    }
    if (LISTS.includes(this.kind) && key.key !== '?') {
      return;
    }
    const isButton = key.target.matches('button, summary');
    const work = {
      n: () => (this.isStage && element('lead').hidden ? null : this.guide.large?.click()), f: () => this.setStage(!this.isStage),
      s: () => this.step(), w: () => this.write(), u: () => this.goTo(this.session.at - 1),
      r: () => this.goTo(this.session.at + 1), '/': () => element('line').focus(), '?': () => element('help').showModal(),
      ' ': isButton ? undefined : () => this.clock.toggle(),
    }[key.key];
    if (work) {
      key.preventDefault();
      work();
    }
  }

  step() {
    const next = this.nextEvent();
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
