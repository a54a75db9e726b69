'use strict';
/* "Incidents": models of failures that others have reported. The reader acts, and then the failure takes its course. */

/** The line of the script that separates what the reader did from what happened then. */
const THEN = '# The incident takes its course';

const OUTCOMES = {
  saved: ['You saved it', 'The write of the client is committed, and nothing is lost.'],
  stuck: ['The outage goes on', 'Nothing is lost, but the client gets no answer.'],
  damaged: ['Data is lost', ''],
};

/** A key of OUTCOMES, or undefined while the incident is not over. */
function outcomeOf(session) {
  const { lines, answer } = session;
  if (!lines.includes(THEN) || !lines[lines.length - 1].startsWith('client ')) {
    return undefined;
  }
  return answer.broken || answer.lost ? 'damaged' : answer.trace.some((line) => / answers the client/.test(line)) ? 'saved' : 'stuck';
}

/** Says what an incident with the outcome "damaged" has destroyed. */
function damageInWords({ broken, lost }) {
  return broken ? broken.property + ': ' + broken.text + '.' : 'The entry ' + lost + ' was committed, but no node has it any more.';
}

/** The choice that the reader has taken; undefined if the reader did something else. */
function choiceOf(incident, lines) {
  const done = lines.slice(0, lines.indexOf(THEN)).join();
  return incident.choices.find((choice) => [...incident.begin, ...choice.commands].join() === done);
}
