'use strict';
/* Tests what the page knows, without a browser. After "make play": node src/test/resources/play/model.test.js */
/* global engine, Session, Shelf, Levels, readLessons, changesSince, damageOf, followsHints, stepsToBreak, THEN, outcomeOf, choiceOf, damageInWords */

const assert = require('node:assert/strict');
const { readFileSync } = require('node:fs');
const { test } = require('node:test');
const { runInThisContext } = require('node:vm');

const page = readFileSync('target/play/index.html', 'utf8');
const dataOf = (id) => new RegExp('<script type="application/json" id="' + id + '">(.*?)</script>', 's').exec(page)[1];
runInThisContext(/<script>(.*?)<\/script>/s.exec(page)[1]); // the engine
for (const name of ['session', 'shelf', 'language', 'messages', 'actions', 'lesson', 'level', 'incident', 'changes']) {
  const filename = 'src/lab/resources/io/ringleader/lab/play/' + name + '.js';
  runInThisContext(readFileSync(filename, 'utf8'), { filename });
}

const lessons = readLessons(dataOf('lessons')).flatMap((chapter) => chapter.lessons);
const levels = new Levels(dataOf('levels'));
const tie = lessons.find((lesson) => lesson.title === 'A tie');
const forgotten = JSON.parse(dataOf('incidents')).find((incident) => incident.title === 'Acknowledged and forgotten');

function after(lines, variant = '') {
  const session = new Session(engine, variant);
  lines.forEach((line) => session.run(line));
  return session;
}

function afterTheIncident(incident, lines) {
  return after([...incident.begin, ...lines, THEN, ...incident.then], incident.variant);
}

test('a full shelf evicts only superseded attempts, which keep no session', () => {
  const shelf = new Shelf(() => null);
  const own = { kind: 'free', name: '', session: after([]) };
  const attempts = Array.from({ length: 300 }, () => ({ kind: 'level', name: 'a', session: after([]) }));

  [own, ...attempts].forEach((work) => shelf.put(work));

  assert.deepEqual(shelf.works, [own, ...attempts.slice(-201)]);
  assert.deepEqual(shelf.works.filter((work) => work.session), [own, attempts.at(-1)]);
});

test('a step names only its dropped messages as lost', () => {
  const changes = changesSince(after(tie.commands.slice(0, tie.stops[2])), tie.stops[1]);

  assert.deepEqual(changes.filter((change) => change.includes('not receive')), ['Node 4 does not receive the question “Would you vote for me?”.']);
});

test('undo and redo visit each stop of each lesson', () => {
  for (const lesson of lessons) {
    const session = after(lesson.commands);
    const back = lesson.stops.slice(1).map(() => { session.goTo(lesson.undone(session)); return session.at; });
    assert.deepEqual(back.reverse(), lesson.stops.slice(0, -1), lesson.name);
    assert.equal(lesson.undone(session), lesson.stops[0], lesson.name);
    const ahead = lesson.stops.slice(1).map(() => { session.goTo(lesson.redone(session)); return session.at; });
    assert.deepEqual(ahead, lesson.stops.slice(1), lesson.name);
  }
});

test('beside the path of a lesson, undo and redo take one line', () => {
  const session = after([...tie.next(0), 'crash 2', 'crash 3']);
  assert.equal(tie.undone(session), tie.stops[0] + 1);

  session.goTo(tie.stops[0]);

  assert.equal(tie.redone(session), tie.stops[0] + 1);
});

test('the hints of each level lead to its damage', () => {
  for (const level of levels.all) {
    const session = after(level.begin, level.variant);
    for (const line of level.steps.flatMap((step) => step.commands)) {
      assert.ok(followsHints(level, session.lines) && !damageOf(level, session.state), level.name + ', before ' + line);
      session.run(line);
    }
    assert.equal(damageOf(level, session.state).name, level.property);
  }
});

test('a level is won by its own damage, even if another property broke first', () => {
  const level = levels.named('two-halves');
  const session = after([...level.begin, 'cut 1 2', 'timeout 1', 'heal', 'heartbeat 1', 'deliver 1 2 Heartbeat', 'cut 1 2', 'timeout 2'], level.variant);
  assert.equal(session.answer.broken.property, 'State Machine Safety');
  assert.equal(damageOf(level, session.state), undefined);

  ['crash 1', 'restart 1', 'timeout 1'].forEach((line) => session.run(line));

  assert.equal(damageOf(level, session.state).damage, 'nodes 2 and 1 lead term 2');
  assert.equal(stepsToBreak(level, session), 10);
});

test('the hints do not fit before the start of a level, or after another action', () => {
  const level = levels.named('the-wrong-leader');

  assert.equal(followsHints(level, level.begin.slice(0, -1)), false);
  assert.equal(followsHints(level, [...level.begin, 'crash 2']), false);
  assert.equal(followsHints(level, [...level.begin, 'status']), true);
});

test('a committed write that no node has is lost, even without a new leader', () => {
  const session = afterTheIncident(forgotten, ['isolate 1']);

  assert.equal(outcomeOf(session), 'damaged');
  assert.equal(damageInWords(session.answer), 'The entry 2@1 "paid" was committed, but no node has it any more.');
});

test('a committed write is not lost while one log or one snapshot has it', () => {
  for (const saving of [['disk 3 all'], ['heartbeat 1', 'stabilize', 'snapshot 3', 'disk 3 all']]) {
    assert.equal(outcomeOf(afterTheIncident(forgotten, [...saving, 'isolate 1', 'isolate 2'])), 'stuck');
  }
});

test('a choice explains an outcome only if the incident began at its start', () => {
  const [choice] = forgotten.choices;

  assert.equal(choiceOf(forgotten, [...forgotten.begin, THEN]), choice);
  assert.equal(choiceOf(forgotten, [...forgotten.begin.slice(0, -1), 'crash 1', THEN]), undefined);
});
