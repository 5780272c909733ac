// The jobs of all elections, with their actions.

import { address, bad, count, duration, element, fill, find, good, link, literal, now } from './elements.js';
import { concerns, isHealthy, isSlow, onlyWaits, progressNotes } from './progress.js';
import { outcome, showRuns, time, took, withNote } from './runs.js';
import { jobButtons, slotButtons } from './steering.js';

/** Clocks differ, and a leader takes a moment to claim a slot. */
const OVERDUE_MILLIS = 10_000;

/** A schedule has its periods in the form of ISO 8601, such as PT1H30M. */
const readable = (schedule) => schedule.replace(/\bPT((?:[\d.]+[HMS])+)\b/g,
  (_, parts) => parts.replace('H', ' h ').replace('M', ' min ').replace('S', ' s').trim());

const on = ({ candidate }) => candidate && element('span', {}, 'on ', literal(candidate));

function runningWord(job) {
  if (isSlow(job)) return bad('slow');
  if (onlyWaits(job)) return 'waits for a permit';
  return isHealthy(job) ? good('running') : 'running';
}

function state(job) {
  const { running, run_requested: requested, paused, next_slot_millis: next } = job;
  const isOverdue = !paused && now() - next > OVERDUE_MILLIS;
  const undone = concerns(job);
  if (running?.result === 'RUNNING') {
    return withNote(runningWord(job), element('span', {}, 'since ', time(running.began_millis)), on(running),
      ...progressNotes(job), paused && 'then paused', ...undone);
  }
  if (running) {
    const isCutOff = running.result === 'CUT_OFF';
    return withNote(bad(isCutOff ? 'aborted' : 'unconfirmed'),
      element('span', {}, 'began ', time(running.began_millis)), on(running), paused && 'paused',
      isCutOff && isOverdue && bad('overdue'), ...undone);
  }
  if (paused) return withNote(element('strong', {}, 'paused'), requested && 'run requested', ...undone);
  if (isOverdue) return withNote(bad('overdue'), requested && 'run requested', ...undone);
  return withNote(requested ? 'run requested' : 'waiting', ...undone);
}

function result(job) {
  const { last_run: last, last_success_millis: success, last_failure_millis: failure } = job;
  if (last.result === 'SUCCEEDED') {
    return outcome(last, failure && element('span', {}, 'last failure ', time(failure)), isHealthy(job));
  }
  return outcome(last, success ? element('span', {}, 'last success ', time(success)) : 'no success yet');
}

function nextRun({ paused, running, next_slot_millis: next, unfinished = [] }) {
  const retry = Math.min(...unfinished.map(({ next_attempt_millis: at = Infinity }) => Number(at)));
  if (!paused && !running && retry < Number(next)) return withNote(time(retry), 'a further attempt');
  if (paused || !next) return '';
  const left = next - now();
  if (left < 0 && running?.result === 'RUNNING') return 'after this run';
  return withNote(time(next), left >= 0 ? `in ${duration(left)}` : `${duration(-left)} ago`);
}

function row(job) {
  const { election, name = '', schedule, last_run: last, runs, failures, skips, given_up: givenUp, unreadable } = job;
  const owner = element('a', { href: address({ section: 'elections', key: '', name: election }) }, literal(election));
  const id = JSON.stringify([election, name]);
  const title = withNote(link(`${election}/${name}`, name ? literal(name) : '(no name)'),
    element('span', {}, 'of ', owner), schedule && literal(readable(schedule)),
    job.partition_count && `${count(job.partition_count)} partitions`);
  if (unreadable) return [id, title, bad('unreadable'), '', withNote('', literal(unreadable)), '', '', ''];
  const length = last?.duration_millis && `took ${took(Number(last.duration_millis))}`;
  const left = givenUp && `${count(givenUp)} given up`;
  return [
    id, title, state(job), last ? withNote(time(last.began_millis), !job.partition_count && on(last), length) : 'never',
    last ? result(job) : '', nextRun(job),
    withNote(count(runs), failures && `${count(failures)} failed`, skips && `${count(skips)} skipped`,
      left && job.owes_slot ? bad(left) : left),
    jobButtons(job),
  ];
}

function unfinishedRow(job, { slot, requested, attempts, next_attempt_millis: next }) {
  const end = slot === job.open_request ? 'missing in some partitions' : 'given up';
  return [slot, withNote(time(Date.parse(slot)), requested && 'requested'), count(attempts),
    next ? time(next) : bad(end), slotButtons(job, slot, true)];
}

const lostRow = (job, { slot, pieces }) =>
  [slot, time(Date.parse(slot)), bad(count(pieces)), slotButtons(job, slot, false)];

const REASONS = {
  MISSED: 'no instance could run them in time',
  OVERRUN: 'an earlier run was still in progress',
  PAUSED: 'the job was paused',
};

const skippedRow = ({ first_millis: first, last_millis: last, slots, reason }) =>
  [`${first} ${last} ${reason}`, time(first), time(last), count(slots), REASONS[reason] ?? reason];

/** Shows the run in progress, or else the last one. */
function partitionRow(partition, index) {
  const { election, name, owner, running, last_run: last } = partition;
  const { slot_millis: slot, duration_millis: millis } = running ?? last ?? {};
  const present = running?.result === 'RUNNING'
    ? withNote(runningWord(partition), ...progressNotes(partition), ...concerns(partition)) : state(partition);
  return [
    name, link(`${election}/${name}`, String(index)), present,
    owner ? literal(owner) : bad('none'), slot ? time(slot) : '', millis ? took(Number(millis)) : '',
    last && !running ? outcome(last, '', isHealthy(partition)) : '',
  ];
}

export function showJobs({ jobs = [], job }) {
  fill('#job-rows', jobs.map(row));
  const unfinished = job?.unfinished ?? [];
  find('#unfinished-rows').hidden = !unfinished.length;
  fill('#unfinished-rows', unfinished.map((slot) => unfinishedRow(job, slot)));
  const lost = job?.lost ?? [];
  find('#lost-rows').hidden = !lost.length;
  fill('#lost-rows', lost.map((slot) => lostRow(job, slot)));
  const partitions = job?.partitions ?? [];
  find('#job-partition-rows').hidden = !partitions.length;
  fill('#job-partition-rows', partitions.map(partitionRow));
  find('#run-plot').hidden = partitions.length > 0;
  find('#run-rows').hidden = partitions.length > 0;
  const skipped = job?.skipped ?? [];
  find('#skipped-rows').hidden = !skipped.length;
  fill('#skipped-rows', skipped.map(skippedRow));
  showRuns(job);
}
