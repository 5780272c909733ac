// The buttons that steer a job, and the questions that come before a step which cannot be taken back.

import { count, duration, element, find, now, place, say, visible } from './elements.js';
import { time } from './runs.js';
import { call } from './stream.js';

const DONE = {
  RUN: 'A run of % is requested.',
  PAUSE: '% is paused.',
  RESUME: '% is resumed.',
  RESUME_AND_CATCH_UP: '% is resumed, and catches up.',
  RESUME_AND_SKIP: '% is resumed, without the slots of its pause.',
  RETRY: 'A retry of % is requested.',
  DISMISS: '% is dismissed.',
  RETRY_MESSAGE: '% is retried.',
  RETRY_LATE_MESSAGE: '% is retried.',
  DISCARD_MESSAGE: '% is discarded.',
};

const dialog = find('#question');
let isInFlight = false;

const REPEATS = 'All work is done again, except the committed run or pieces of an exactly-once job.';

const titleOf = ({ election, name }) => (name ? `${visible(name)} of ${visible(election)}` : visible(election));
const slotOf = ({ election, name = '' }, slot) => ({ election, name: `${name}/${slot}` });
const when = (slot) => time(Date.parse(slot)).textContent;

/** The second click of a double click may land on a button that the first has brought up. */
const single = (act) => (event) => {
  if (event.detail <= 1) act();
};

/** Resolves to whether the user agrees. Without a label for that, it only informs. */
export function ask(title, label, ...paragraphs) {
  say('#question h2', title);
  find('#question div').replaceChildren(...paragraphs.filter(Boolean).map((text) => element('p', {}, text)));
  Object.assign(find('#agree'), { hidden: !label, textContent: label, onclick: single(() => dialog.close('yes')) });
  Object.assign(find('#decline'), { textContent: label ? 'Cancel' : 'Close', onclick: single(() => dialog.close()) });
  dialog.returnValue = '';
  dialog.showModal();
  return new Promise((resolve) => { dialog.onclose = () => resolve(dialog.returnValue === 'yes'); });
}

function setInFlight(value) {
  isInFlight = value;
  for (const each of document.querySelectorAll('button.steers')) each.disabled = value;
}

export async function send({ election, name = '' }, action, label) {
  const title = titleOf({ election, name });
  // A disabled button loses the focus.
  const focused = document.activeElement;
  say('#failure', '');
  setInFlight(true);
  try {
    await call('mandate/job', { election, name, action }, place().group);
    say('#news', DONE[action].replace('%', () => title));
  } catch (failure) {
    say('#failure', `${label} ${title}: ${failure.message}`);
  } finally {
    setInFlight(false);
    if (document.activeElement === document.body) focused.focus({ preventScroll: true });
  }
}

/** Never sends RUN, which would add a slot if the open one has finished since the last view. */
async function continueRequest(job) {
  const { open_request: open, unfinished = [] } = job;
  const title = `${titleOf(job)} has a requested slot open`;
  const text = `The slot of ${when(open)} is continued, and no slot is added.`;
  if (!unfinished.some(({ slot }) => slot === open)) {
    await ask(title, '', text, 'It runs already, or is about to begin.');
  } else if (await ask(title, 'Continue the slot', text, 'It is retried now.', REPEATS)) {
    await send(slotOf(job, open), 'RETRY', 'Retry');
  }
}

async function runNow(job) {
  if (job.open_request) return continueRequest(job);
  const { given_up_slot: givenUp, unfinished = [], last_request_millis: last } = job;
  const left = givenUp ?? unfinished[0]?.slot;
  const agrees = await ask(`Start an extra slot of ${titleOf(job)}?`, 'Start an extra slot',
    'All work is done again for the new slot, including what earlier slots have done.',
    last && `The last extra run began ${duration(Math.max(0, now() - last))} ago, at ${time(last).textContent}.`,
    left && `The slot of ${when(left)} ${givenUp ? 'was given up' : 'is unfinished'}. To finish it, click the job's`
      + ' name and then Retry: an exactly-once job skips its committed run or pieces.');
  return agrees && send(job, 'RUN', 'Run now');
}

async function catchUp(job) {
  const agrees = await ask(`Resume ${titleOf(job)} and catch up?`, 'Resume and catch up',
    'The slots of the pause become due, as far as they come after the last slot that has begun.',
    'They count as missed slots, so all of them run only if the job catches up on missed slots.');
  return agrees && send(job, 'RESUME_AND_CATCH_UP', 'Catch up');
}

async function skip(job) {
  const agrees = await ask(`Resume ${titleOf(job)} and skip the slots of its pause?`, 'Resume and skip',
    'These slots never run, also for an exactly-once job.');
  return agrees && send(job, 'RESUME_AND_SKIP', 'Skip');
}

async function retry(job, slot) {
  const agrees = await ask(`Retry ${titleOf(job)} for the slot of ${when(slot)}?`, 'Retry the slot', REPEATS);
  return agrees && send(slotOf(job, slot), 'RETRY', 'Retry');
}

async function dismiss(job, slot) {
  const pieces = job.lost?.find((each) => each.slot === slot)?.pieces;
  const agrees = await ask(`Dismiss ${titleOf(job)} for the slot of ${when(slot)}?`, 'Dismiss the slot',
    'What the job has not done in this slot stays undone. The slot cannot be retried, and its alerts end.',
    pieces && `Its lost pieces (${count(pieces)}) are not run again. The application's log names all of them.`);
  return agrees && send(slotOf(job, slot), 'DISMISS', 'Dismiss');
}

export function button(target, label, act) {
  const properties = { className: 'steers', ariaLabel: `${label} ${titleOf(target)}`, disabled: isInFlight };
  return element('button', { ...properties, onclick: single(act) }, label);
}

const direct = (target, action, label) => button(target, label, () => send(target, action, label));
const buttons = (job, ...all) => (job.may_steer ? element('div', {}, ...all.filter(Boolean)) : 'read-only');

export function jobButtons(job) {
  const hasPause = job.paused || job.paused_partitions;
  return buttons(job, button(job, 'Run now', () => runNow(job)), !job.paused && direct(job, 'PAUSE', 'Pause'),
    hasPause && direct(job, 'RESUME', 'Resume'), hasPause && button(job, 'Catch up', () => catchUp(job)),
    hasPause && button(job, 'Skip', () => skip(job)));
}

export function slotButtons(job, slot, mayRetry) {
  return buttons(job, mayRetry && button(slotOf(job, slot), 'Retry', () => retry(job, slot)),
    button(slotOf(job, slot), 'Dismiss', () => dismiss(job, slot)));
}
