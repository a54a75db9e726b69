'use strict';
/* The text beside the cluster: what to do first, a lesson, or a level. It always has at most one large button. */

class Guide {
  constructor(app) {
    this.app = app;
    this.box = element('guide');
    this.works = new Map();
    this.key = '';
    this.isPressed = false;
    this.box.addEventListener('pointerdown', () => { this.isPressed = true; });
    ['pointerup', 'pointercancel', 'contextmenu'].forEach((type) => window.addEventListener(type, () => this.release()));
    this.box.addEventListener('click', (click) => this.press(click.target.closest('[data-work]'), click));
  }

  /** The second click of a double click would repeat a hint, or hit a new button in the same place. Only "Next" takes quick clicks. */
  press(button, click) {
    if (button && (click.detail < 2 || button.dataset.work === 'next')) {
      this.works.get(button.dataset.work)(button);
    }
  }

  /** The click follows the release of the mouse button, so the text catches up only after a timeout. */
  release() {
    if (this.isPressed) {
      this.isPressed = false;
      setTimeout(() => this.show());
    }
  }

  /**
   * Makes the text again only if it says something else. While the reader holds the mouse button, nothing changes,
   * because a button that is replaced loses its click.
   */
  show() {
    if (this.isPressed) {
      return;
    }
    this.made = new Map();
    const content = this.content().flat().filter((part) => part);
    const key = content.map((part) => part.outerHTML).join('');
    this.works = this.made;
    if (key !== this.key) {
      this.key = key;
      const before = this.box.querySelector('h2 + p, .heading + p')?.textContent;
      this.box.replaceChildren(...content);
      if (before !== this.box.querySelector('h2 + p, .heading + p')?.textContent) {
        this.box.scrollTop = 0; // another text begins
      }
      this.app.focus.keep();
    }
  }

  get large() {
    return this.box.querySelector('.large');
  }

  content() {
    switch (this.app.kind) {
      case 'lessons': return this.listOfLessons();
      case 'levels': return this.listOfLevels();
      case 'lesson': return this.lesson(this.app.lesson);
      case 'level': return this.level(this.app.level);
      case 'real': return this.real(this.app.level);
      case 'incidents': return this.listOfIncidents();
      case 'incident': return this.incident(this.app.incident);
      case 'ringleader': return this.ringleader(this.app.incident);
      default: return this.first();
    }
  }

  button(name, text, work, style = '') {
    this.made.set(name, work);
    return html('button', { 'data-work': name, class: style }, ...[text].flat());
  }

  // ---- the first minute

  first() {
    const { state } = this.app.session;
    const leader = leaderOf(state);
    const down = state.nodes.filter((node) => !node.up);
    if (state.nodes.length === 0) {
      return [html('h2', {}, 'No cluster yet'), text('A script begins with the number of its nodes.'),
        this.button('new', 'Start three nodes', () => this.app.openNew('free'), 'large')];
    }
    if (2 * down.length >= state.nodes.length) {
      return [html('h2', {}, 'Too few nodes are up'),
        text('A leader needs votes from a majority of the nodes, and only ' + (state.nodes.length - down.length) + ' of ' + state.nodes.length
          + ' are up. So nothing can be committed until another node returns.'),
        this.button('restart', 'Restart node ' + down[0].id, () => this.app.act('restart ' + down[0].id), 'large')];
    }
    if (!leader) {
      return [html('h2', {}, 'Nobody leads'),
        text('Without a leader, nobody can write. Each node waits for a random time, and its ring shows how much of it is left. The first node whose ring is empty asks the others for their votes.'),
        this.app.clock.plays ? null : this.button('pass', 'Let time pass', () => this.app.clock.toggle(true), 'large')];
    }
    if (down.length > 0) {
      return this.afterACrash(leader, down[0]);
    }
    if (!this.app.session.lines.some((line) => line.startsWith('crash'))) {
      return [html('h2', {}, state.nodes.length === 3 ? 'Three servers, one log' : state.nodes.length + ' servers, one log'),
        text('Node ' + leader.id + ' is the leader. It takes every write and copies it to the other nodes. This is the real code of Ringleader, and it runs in your browser. What happens when the leader dies?'),
        this.button('crash', 'Crash the leader', () => this.app.actAndPlay('crash ' + leader.id), 'large'),
        html('p', { class: 'aside' }, 'Or choose a node, a link or a message in the picture, and see what you can do to it.')];
    }
    return [html('h2', {}, 'All nodes are up'),
      text('Choose a node, a link or a message in the picture. Cut off the leader, write something, and see which entries are committed.'),
      this.button('lessons', 'Choose a lesson', () => this.app.open('lessons'), 'large'),
      this.button('levels', 'Break Raft yourself', () => this.app.open('levels'))];
  }

  /** Shows on the reader's own cluster what happens to the data. */
  afterACrash(leader, down) {
    const restart = (style) => this.button('restart', 'Restart node ' + down.id, () => this.app.actAndPlay('restart ' + down.id), style);
    const missed = leader.log.find((entry) => entry.type === 'COMMAND' && entry.index > down.last && entry.index <= leader.commit);
    if (missed) {
      return [html('h2', {}, 'Node ' + down.id + ' has missed a write'),
        text('“' + missed.text + '” is committed, because a majority has it on disk. Restart node ' + down.id + ', and watch the logs: the leader sends it what is missing.'),
        restart('large')];
    }
    return [html('h2', {}, 'Node ' + leader.id + ' leads term ' + leader.term),
      text('It has votes from a majority of the nodes, so no other node can lead the same term. But what happens to data that you write while node ' + down.id + ' is down?'),
      this.button('write', 'Write a value', () => this.app.actAndPlay('propose ' + leader.id + ' ' + nextValue(this.app.session.state)), 'large'),
      restart('')];
  }

  // ---- lessons

  listOfLessons() {
    return [html('h2', {}, 'Lessons'), text('Each lesson is a test of the real code, with explanations. You can leave the path at any step, try something else, and come back.'),
      ...this.app.chapters.flatMap((chapter) => [html('h3', {}, chapter.title),
        html('ul', { class: 'choices' }, ...chapter.lessons.map((lesson) => html('li', {},
          this.button('lesson ' + lesson.name, [html('b', {}, lesson.title), html('span', {}, firstSentence(lesson.prose))],
            () => this.app.open('lesson', lesson.name)))))])];
  }

  lesson(lesson) {
    const { lines } = this.app.session;
    const at = lesson.followed(lines);
    const left = at < lines.length && !this.app.clock.isBusy;
    const busyWith = this.app.clock.isBusy ? at + 1 : at;
    const block = lesson.blockOf[Math.max(0, Math.min(busyWith, lesson.commands.length) - 1)];
    const comment = lesson.blocks[block].comment;
    const next = lesson.next(at);
    const stop = lesson.stops.filter((each) => each <= at).length;
    return [
      this.heading(lesson.title, 'lessons', 'All lessons'),
      block === 0 ? text(lesson.prose) : null,
      comment ? text(comment) : null,
      left || this.app.clock.isBusy ? null : this.lastStep(lesson, at),
      left ? html('p', { class: 'left', role: 'status' }, 'You have left the path. Try what you like.') : null,
      left ? this.button('back', 'Back to the path', () => this.app.goTo(at), 'large')
        : next.length > 0 ? this.button('next', ['Next', html('small', {}, stepInWords(next))],
          () => this.app.next(), 'large')
          : this.endOf(lesson),
      html('progress', { max: lesson.stops.length, value: stop, 'aria-label': 'Progress of the lesson' }),
    ];
  }

  /** What the last click did, and what came of it. */
  lastStep(lesson, at) {
    const from = lesson.stops.findLast((stop) => stop < at) || 0;
    const changes = changesSince(this.app.session, from);
    return html('div', { class: 'changes', role: 'status' },
      html('b', {}, 'Step ' + lesson.stops.filter((stop) => stop <= at).length + ' of ' + lesson.stops.length + ': ' + stepInWords(lesson.commands.slice(from, at))),
      ...changes.map((change) => html('p', {}, change)));
  }

  endOf(lesson) {
    const all = this.app.chapters.flatMap((chapter) => chapter.lessons);
    const following = all[all.indexOf(lesson) + 1];
    return [html('p', { class: 'aside' }, 'This is the end of the lesson. The cluster is yours.'),
      following ? this.button('following', ['Next lesson', html('small', {}, following.title)], () => this.app.open('lesson', following.name), 'large') : null,
      this.button('again', 'Begin again', () => this.app.beginAgain()),
      this.button('levels', 'Break Raft yourself', () => this.app.open('levels'))];
  }

  heading(title, list, all, style = '') {
    return html('div', { class: 'heading' }, html('h2', { class: style }, title), this.button('all', all, () => this.app.open(list), 'quiet'));
  }

  // ---- levels

  listOfLevels() {
    const { levels } = this.app;
    return [html('h2', {}, 'Break it yourself'),
      text('Each level runs the same code, but one rule is missing. Use crashes, cut links and lost messages until a property of the specification is gone. With the real Raft, nobody can.'),
      html('ul', { class: 'choices' }, ...levels.all.map((level) => html('li', { class: levels.isSolved(level) ? 'solved' : '' },
        this.button('level ' + level.variant, [html('b', {}, level.title), html('i', { class: level.difficulty }, level.difficulty), html('span', {}, level.goal)],
          () => this.app.open('level', level.name)))))];
  }

  level(level) {
    const { levels, session, clock } = this.app;
    const damage = damageOf(level, session.state);
    if (damage) {
      return this.won(level, damage);
    }
    const { broken } = session.answer;
    const hints = levels.hintsOf(level);
    return [this.heading(level.title, 'levels', 'All levels'),
      this.app.work.stepsToBeat ? html('p', { class: 'left' }, 'This is Raft, but one rule is missing. The sender of your link needed ' + stepsInWords(this.app.work.stepsToBeat) + '.') : null,
      html('p', { class: 'goal' }, html('b', {}, 'Your goal: '), ...explained(level.goal)),
      session.isAfter(level.begin) ? story(level.situation) : text(level.situation), // later, the lecture view tells what the nodes do
      broken ? html('p', { class: 'left other' }, 'You have broken ' + broken.property + ', but this level asks for ' + level.property + ', which still holds.')
        : html('p', { class: 'aside' }, 'Choose a node, a link or a message in the picture, and see what you can do to it.'),
      ...hints.map((hint, k) => html('div', { class: 'hint' }, html('p', {}, ...explained(hint.text)),
        hint.commands ? this.button('do ' + k, hint.commands.map((line) => html('code', {}, line)), () => this.app.carryOut(hint.commands)) : null)),
      hints.length > 0 && !clock.isBusy && !followsHints(level, session.lines)
        ? html('p', { class: 'left', role: 'status' }, 'The hints need the start of the level. Choose “Begin again”, and follow them in order.') : null,
      levels.hasMoreHints(level) ? this.button('hint', 'Give me a hint', () => {
        levels.askForHint(level);
        this.show();
      }) : null,
      session.isAfter(level.begin) ? null : this.button('again', 'Begin again', () => this.app.beginAgain())];
  }

  won(level, property) {
    this.app.levels.solve(level);
    const next = this.app.levels.after(level);
    const isRevealed = this.app.levels.revealed[level.variant];
    return [this.heading('You broke it', 'levels', 'All levels', 'verdict'),
      html('p', { class: 'broken' }, html('b', {}, property.name + ' ' + property.section + ': '), property.damage),
      ...this.rule(level, 'large'),
      this.button('real', 'Try the same on the real Raft', () => this.app.begin('real', level.name, this.app.clock.finalLines), isRevealed ? 'large' : ''),
      next ? this.button('following', 'Next level', () => this.app.open('level', next.name)) : null,
      this.button('again', 'Begin again', () => this.app.beginAgain()),
      ...this.challenge(level)];
  }

  /** A link to a file would open only on this computer, so only a page from a web server offers the challenge. */
  challenge(level) {
    if (IS_FILE) {
      return [html('p', { class: 'aside' }, 'Put this file on a web server, and you can send this level to others as a challenge.')];
    }
    const [sentence, link] = challengeOf(level, stepsToBreak(level, this.app.session));
    return [html('blockquote', {}, html('p', {}, sentence), html('a', { href: link }, link)),
      this.button('share', 'Copy the challenge', (button) => copy(button, sentence + ' ' + link), 'quiet')];
  }

  /** The rule and its code are the solution of an exercise, so they appear only on request. */
  rule(level, style = '') {
    const { revealed } = this.app.levels;
    const exercise = level.exercise
      ? html('p', { class: 'aside' }, 'Write the missing rule yourself, in a clone of Ringleader: ', html('code', {}, 'make exercise RULE=' + level.exercise)) : null;
    if (revealed[level.variant]) {
      return [html('h3', {}, 'The rule that was missing'), text(level.rule + ' (' + level.section + ')'), this.code(level), exercise];
    }
    return [this.button('reveal', 'Show the missing rule and its code', () => {
      revealed[level.variant] = true;
      this.show();
    }, style), exercise];
  }

  /** Links to the code if the page knows a repository. Otherwise shows the whole method. */
  code(level) {
    const { repository } = document.body.dataset;
    const place = level.file.split('/').pop() + ', ' + level.method;
    return html('figure', { class: 'code' },
      html('figcaption', {}, repository ? html('a', { href: repository + level.file + '#L' + level.line }, place) : place),
      html('pre', {}, html('ins', {}, level.code), '\n', html('del', {}, level.changed || ' ')),
      repository ? null : this.button('method', 'Show the whole method', () => {
        element('method').querySelector('pre').textContent = '// ' + level.file + '\n' + level.source;
        element('method').showModal();
      }, 'quiet'));
  }

  real(level) {
    const { difference } = this.app.work;
    const next = this.app.levels.after(level);
    const broken = this.app.session.answer.broken;
    return [this.heading(broken ? 'This is a bug' : 'The real Raft holds', 'levels', 'All levels', 'verdict'),
      broken ? html('p', { class: 'broken' }, broken.text)
        : story('You did the same to the real Raft, and every property still holds.'),
      difference ? html('div', { class: 'difference', 'data-summary': 'The two first differ at “' + difference.line + '”.' },
        html('p', {}, 'The two first differ at ', html('code', {}, difference.line), ':'),
        html('h3', {}, 'With the rule'), html('pre', {}, difference.real.join('\n') || 'nothing more happens'),
        html('h3', {}, 'Without it'), html('pre', {}, difference.broken.join('\n') || 'nothing more happens')) : null,
      next ? this.button('following', ['Next level', html('small', {}, next.title)], () => this.app.open('level', next.name), 'large')
        : this.button('levels', 'All levels', () => this.app.open('levels'), 'large'),
      difference ? this.button('moment', 'Go to this moment', () => this.app.goTo(difference.at)) : null,
      this.button('broken', 'Back to the broken Raft', () => this.app.open('level', level.name)),
      ...this.rule(level)];
  }

  // ---- incidents

  listOfIncidents() {
    return [html('h2', {}, 'Incidents'),
      text('Each incident is a small model of a failure that others have reported. You are the operator: the cluster must lose no data, and clients must be able to write. Then see what Ringleader does there.'),
      html('ul', { class: 'choices' }, ...this.app.incidents.map((incident) => html('li', {},
        this.button('incident ' + incident.name, [html('b', {}, incident.title), html('em', {}, incident.who), html('span', {}, incident.report)],
          () => this.app.open('incident', incident.name)))))];
  }

  incident(incident) {
    const { session, clock } = this.app;
    const heading = this.heading(incident.title, 'incidents', 'All incidents');
    const outcome = outcomeOf(session);
    if (outcome) {
      return [heading, ...this.outcome(incident, outcome)];
    }
    const goOn = (lines) => this.app.carryOut([...lines, THEN, ...incident.then], true);
    const hasActed = !session.isAfter(incident.begin);
    const told = hasActed ? '' : 'story'; // later, the lecture view tells what the nodes do
    return [heading,
      html('p', { class: 'report' }, html('b', { class: told }, incident.who), html('span', { class: told }, incident.report), ' ',
        html('a', { href: incident.address, target: '_blank', rel: 'noreferrer' }, 'Source: ' + incident.source)),
      html('p', { class: told }, ...explained(incident.situation)),
      ...(clock.isBusy ? [html('p', { class: 'left', role: 'status' }, 'The incident takes its course…')]
        : hasActed ? [this.button('go-on', 'See whether that helps', () => goOn([]), 'large'),
          this.button('again', 'Begin again', () => this.app.beginAgain())]
          : [html('b', {}, 'How do you save the cluster?'),
            ...incident.choices.map((choice, k) => this.button('choice ' + k, choice.text, () => goOn(choice.commands))),
            html('p', { class: 'aside' }, 'Or try your own idea in the picture.')])];
  }

  outcome(incident, outcome) {
    const { session } = this.app;
    const [title, sentence] = OUTCOMES[outcome];
    const choice = choiceOf(incident, session.lines);
    const again = (style) => this.button('again', 'Try something else', () => this.app.beginAgain(), style);
    const real = (style) => this.button('ringleader', 'See what Ringleader does', () => this.app.open('ringleader', incident.name), style);
    return [html('p', { class: outcome === 'saved' ? 'saved' : 'broken' }, html('b', {}, title + '. '), outcome === 'damaged' ? damageInWords(verdictOf(session)) : sentence),
      choice?.outcome === outcome ? story(choice.why) : null,
      ...(outcome === 'saved' ? [real('large'), again('')] : [again('large'), real('')])];
  }

  ringleader(incident) {
    const next = this.app.incidents[this.app.incidents.indexOf(incident) + 1];
    return [this.heading('What Ringleader does', 'incidents', 'All incidents'), story(incident.ringleader),
      outcomeOf(this.app.session) === 'saved' ? html('p', { class: 'saved' }, html('b', {}, 'The real Raft has met the same fault. '), OUTCOMES.saved[1]) : null,
      next ? this.button('following', ['Next incident', html('small', {}, next.title)], () => this.app.open('incident', next.name), 'large')
        : this.button('levels', 'Break Raft yourself', () => this.app.open('levels'), 'large'),
      this.button('again', 'Back to the incident', () => this.app.open('incident', incident.name))];
  }
}

function text(words) {
  return html('p', {}, ...explained(words));
}

/** A text that the lecture view shows, too. */
function story(words) {
  return html('p', { class: 'story' }, ...explained(words));
}
