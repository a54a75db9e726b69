'use strict';
/* "Incidents": models of failures that others have reported. The reader acts, and then the failure takes its course. */

/** The line of the script that separates what the reader did from what happened then. */
const THEN = '# The incident takes its course';

const OUTCOMES = {
  saved: ['You saved it', 'The write of the client is committed, and nothing is lost.'],
  stuck: ['The outage goes on', 'Nothing is lost, but the client gets no answer.'],
  damaged: ['Data is lost', ''],
};

/** The engine's answer to the write that ends the incident; undefined until then. Later lines do not change the verdict. */
function verdictOf(session) {
  const { lines } = session;
  const then = lines.indexOf(THEN);
  return then < 0 ? undefined : session.steps[lines.findIndex((line, i) => i > then && line.startsWith('client '))]?.answer;
}

/** A key of OUTCOMES, or undefined while the incident is not over. */
function outcomeOf(session) {
  const answer = verdictOf(session);
  if (!answer) {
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
