'use strict';
/* Tests the list "What happened" of the status page, without a browser: node src/test/resources/status/events.test.js */
/* global detailOf */

const assert = require('node:assert/strict');
const { beforeEach, test } = require('node:test');
const { Page } = require('./page.js');

let page;
beforeEach(() => {
  page = new Page([1, 2, 3], [[2, 1, 3], [2, 1, 3]]).run();
});

const hearAt = (now, message) => Object.assign(page, { now }).hear(message);
const remembers = (now, node, ...events) => hearAt(now, { node, past: [], events });
const role = (now, node, name, partition, term) => hearAt(now, { node, event: `type=role partition=${partition} term=${term} role=${name}` });
const won = (at, node, partitions, term, why) => ({ at, kind: 'leader', node, partitions, terms: partitions.map(() => term), detail: `term ${term}: ${why}` });
/** Oldest first. */
const lines = (describe) => page.cluster.log.lines.map(describe).reverse();
const steps = () => lines((line) => `${line.node} ${line.kind} ${line.partitions}`.trim());

test('a failure before the page was opened is listed once', () => {
  page = new Page([1, 2, 3], [[2, 1, 3]]);
  page.kill(3);
  remembers(60000, 1, { at: 500, kind: 'down', node: 3 });
  page.hear({ node: 3, down: 'Connection refused' });
  page.run();
  assert.deepEqual(lines((line) => line.text + ' at ' + line.at), ['Node 3 is down at 500']);
});

test('two failures within seconds are both listed', () => {
  for (const node of [1, 2]) {
    remembers(9000, node, ...['down', 'up', 'down'].map((kind, k) => ({ at: 4000 * k - node, kind, node: 3 })));
  }
  assert.deepEqual(steps(), ['3 down', '3 up', '3 down']);
});

test('a failure is listed before the election that it has caused', () => {
  page.kill(2);
  hearAt(1300, { node: 2, down: 'it has closed the connection' });
  role(1400, 1, 'candidate', 0, 4);
  role(1400, 1, 'leader', 0, 4);
  page.run();
  assert.deepEqual(steps(), ['2 down', '1 candidate 0', '1 leader 0']);
});

test('a failure is not dated by the last message of a node whose HTTP port has failed earlier', () => {
  page.run(60000, [1, 3]).kill(2);
  page.run();
  assert.deepEqual(lines((line) => line.text + ' at ' + line.at), ['Node 2 is down at ' + page.now]);
});

test('an election while the page reconnects is shown', () => {
  remembers(1200, 1);
  page.run(60000);
  remembers(page.now, 1, won(2000, 1, [0], 4, ''), won(60000, 1, [0], 5, ''));
  assert.deepEqual(lines((line) => line.at), [60000]);
});

test('an election shows only the reason of the winner, and only the term of a single partition', () => {
  remembers(61000, 1, won(0, 2, [0], 3, 'heard'), won(60000, 2, [0, 1], 4, 'heard'));
  remembers(61000, 2, won(60000, 2, [0, 1], 4, 'timeout'));
  assert.deepEqual(lines(detailOf), ['term 3', 'timeout']);
});

test('an election keeps its time and reason if a restarted node has learned of it late', () => {
  remembers(99000, 1, won(90000, 2, [0], 3, 'heard'));
  remembers(99000, 2, won(37000, 2, [0], 1, 'start'), won(44000, 2, [0], 3, 'failure'));
  assert.deepEqual(lines((line) => line.at + ' ' + detailOf(line)), ['37000 term 1: start', '44000 term 3: failure']);
});

test('the steps of an election keep their order if they arrive at once', () => {
  role(2000, 1, 'candidate', 0, 4);
  role(2000, 1, 'leader', 0, 4);
  assert.deepEqual(steps(), ['1 candidate 0', '1 leader 0']);
});

// The second win is close enough to the first win to share its line, but the two candidacies are too far apart.
test('a win does not join a line before its candidacy', () => {
  role(2000, 1, 'candidate', 0, 4);
  role(2400, 1, 'leader', 0, 4);
  role(3600, 1, 'candidate', 1, 4);
  role(3700, 1, 'leader', 1, 4);
  assert.deepEqual(steps(), ['1 candidate 0', '1 leader 0', '1 candidate 1', '1 leader 1']);
});

test('simultaneous elections share their lines', () => {
  for (const partition of [0, 1]) {
    role(2000 + 100 * partition, 1, 'candidate', partition, 4);
    role(2050 + 100 * partition, 1, 'leader', partition, 4);
  }
  assert.deepEqual(steps(), ['1 candidate 0,1', '1 leader 0,1']);
});

test('a clock that is a minute behind does not put a win before its candidacy', () => {
  role(90000, 1, 'candidate', 0, 4);
  role(90010, 1, 'leader', 0, 4);
  remembers(91000, 3, won(30020, 1, [0], 4, 'heard'));
  assert.deepEqual(steps(), ['1 candidate 0', '1 leader 0']);
});

test('a candidacy that arrives late is listed before the next term', () => {
  role(2000, 1, 'candidate', 0, 5);
  role(2000, 1, 'leader', 0, 5);
  role(2150, 3, 'candidate', 0, 4);
  assert.deepEqual(steps(), ['3 candidate 0', '1 candidate 0', '1 leader 0']);
});

test('an election of a new cluster is listed last despite its low term', () => {
  role(2000, 1, 'leader', 0, 5);
  role(60000, 3, 'leader', 0, 1);
  assert.deepEqual(steps(), ['1 leader 0', '3 leader 0']);
});

test('a repartition is listed once, and its elections are new although their terms are not', () => {
  const reason = 'a repartition has created the partition';
  remembers(2000, 1, won(1000, 1, [0], 2, 'start'));
  remembers(60100, 2, won(60050, 2, [1], 2, reason));
  page.run().hear({ node: 1, past: [], events: [won(60000, 1, [0], 2, reason)] });
  role(70000, 1, 'leader', 0, 3);
  assert.deepEqual(steps(), ['1 leader 0', '0 repartitioned', '1 leader 0', '2 leader 1', '1 leader 0']);
});
