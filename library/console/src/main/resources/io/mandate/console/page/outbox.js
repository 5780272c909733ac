// The backlog and the dead messages of an application's outbox.

import { bad, count, duration, element, fill, literal } from './elements.js';
import { folded, time, withNote } from './runs.js';
import { ask, button, send } from './steering.js';

/** A message is named as a job is, so that it shares the buttons of jobs. */
const targetOf = ({ id, handler }) => ({ election: handler, name: id });

async function retry(message) {
  const { id, handler, is_late: isLate } = message;
  const agrees = !isLate || await ask(`Retry message ${id} of ${handler}?`, 'Retry anyway',
    'Its first call was a day ago, so the service may have forgotten its key, and would then act a second time.',
    'First ask the service whether an earlier call with this key has had an effect.');
  return agrees && send(targetOf(message), isLate ? 'RETRY_LATE_MESSAGE' : 'RETRY_MESSAGE', 'Retry');
}

async function discard(message) {
  const agrees = await ask(`Discard message ${message.id} of ${message.handler}?`, 'Discard the message',
    'It is deleted for good, and its call is not made.');
  return agrees && send(targetOf(message), 'DISCARD_MESSAGE', 'Discard');
}

function deadRow(message, maySteer) {
  const { id, handler, attempts, died_millis: died, cause } = message;
  const actions = element('div', {}, button(targetOf(message), 'Retry', () => retry(message)),
    button(targetOf(message), 'Discard', () => discard(message)));
  return [id, withNote(literal(handler), id), time(died), count(attempts), folded(cause), maySteer ? actions : 'read-only'];
}

export function showOutbox({ backlog = [], dead = [], may_steer: maySteer }) {
  fill('#backlog-rows', backlog.map(({ handler, waiting, oldest_millis: oldest = 0, dead: died }) =>
    [handler, literal(handler), count(waiting), waiting ? duration(Number(oldest)) : '', died ? bad(count(died)) : '0']));
  fill('#dead-rows', dead.map((message) => deadRow(message, maySteer)));
}
