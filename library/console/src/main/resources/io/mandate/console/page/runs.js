// The history of one job, as bars and as a table.

import { bad, count, duration, element, fill, find, good, literal, say, visible } from './elements.js';

export const withNote = (first, ...notes) =>
  element('div', {}, first, ...notes.filter(Boolean).map((note) => element('small', {}, note)));
export const took = (millis) => (millis < 1_000 ? `${millis} ms` : duration(millis));

/** The date is left out for today. */
export function time(millis = 0) {
  const at = new Date(Number(millis));
  const isToday = at.toDateString() === new Date().toDateString();
  return element('time', { title: at.toISOString() }, isToday ? at.toLocaleTimeString() : at.toLocaleString());
}

/** Shows its first lines, and all while it has the focus. */
export const folded = (text) => element('span', { className: 'folded', tabIndex: 0, title: visible(text) }, literal(text));

const word = (result) => result.toLowerCase().replace('_', ' ');

/** A successful run has a failure if its slot has lost pieces. */
const isFlawless = ({ result, failure }) => result === 'SUCCEEDED' && !failure;

/** A success is not green while its job is unhealthy. */
export function outcome(run, note, isHealthy = true) {
  const { result, failure } = run;
  const success = isFlawless(run) && isHealthy ? good(word(result)) : word(result);
  return withNote(result === 'SUCCEEDED' ? success : bad(word(result)), failure && folded(failure), note);
}

const lengthOf = ({ duration_millis: millis }) => (millis ? took(Number(millis)) : 'unknown');

/** How many runs are missing between this one and the next older one of the history. */
const gapBefore = (runs, i) => runs[i].number - (runs[i + 1]?.number ?? 0) - 1;

/** A run without a recorded end is an empty frame. A failure has a cross, because it may be too short for a colour. */
function bar(run, longest) {
  const column = element('span', { className: run.duration_millis ? '' : 'open' });
  column.style.height = `${run.duration_millis ? (100 * run.duration_millis) / longest : 100}%`;
  const title = `Run ${run.number}, ${time(run.began_millis).textContent}: ${word(run.result)}, ${lengthOf(run)}`;
  return element('div', { className: isFlawless(run) ? 'good' : 'bad', title }, column);
}

/** The bars are in the order of the runs. On a time axis, a week-old failure would squeeze the rest into one line. */
function plot(runs) {
  const longest = Math.max(1, ...runs.map(({ duration_millis: millis = 0 }) => Number(millis)));
  const bars = runs.flatMap((run, i) => [bar(run, longest), ...(i + 1 < runs.length && gapBefore(runs, i) > 0
    ? [element('div', { className: 'gap', title: `${count(gapBefore(runs, i))} runs are not kept` }, '⋯')] : [])]);
  return element('div', {},
    element('div', { className: 'scale' }, element('span', {}, took(longest)), element('span', {}, '0')),
    element('div', { className: 'bars' }, ...bars.toReversed()),
    element('div', { className: 'axis' }, time(runs.at(-1).began_millis), time(runs[0].began_millis)));
}

function rows(run, i, runs) {
  const { number, slot_millis: slot, attempt, requested, candidate } = run;
  const gap = gapBefore(runs, i);
  return [
    [number, count(number), withNote(time(slot), requested && 'requested', attempt > 1 && `attempt ${attempt}`),
      candidate ? literal(candidate) : 'unknown', lengthOf(run), outcome(run)],
    ...(gap > 0 ? [[`before ${number}`, '⋯', withNote('', `${count(gap)} not kept`)]] : []),
  ];
}

export function showRuns(job) {
  find('#job').hidden = !job;
  if (!job) return;
  const { election, name = '', history: runs = [] } = job;
  say('#job h2', name ? `${visible(name)} of ${visible(election)}` : visible(election));
  // An equal plot stays, with its open tooltip.
  const next = runs.length ? plot(runs) : new Text();
  if (!next.isEqualNode(find('#run-plot').firstChild)) find('#run-plot').replaceChildren(next);
  fill('#run-rows', runs.flatMap(rows));
}
