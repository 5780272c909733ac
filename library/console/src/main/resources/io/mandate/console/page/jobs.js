// The jobs of all elections, with their actions.

import {
  address, bad, count, duration, element, fill, find, good, link, literal, place, say, visible,
} from './elements.js';
import { outcome, showRuns, time, took, withNote } from './runs.js';
import { call } from './stream.js';

/** Clocks differ, and a leader takes a moment to claim a slot. */
const OVERDUE_MILLIS = 10_000;
const DONE = {
  RUN: 'A run of % is requested.', PAUSE: '% is paused.', RESUME: '% is resumed.', RETRY: 'A retry of % is requested.',
};

/** A schedule has its periods in the form of ISO 8601, such as PT1H30M. */
const readable = (schedule) => schedule.replace(/\bPT((?:[\d.]+[HMS])+)\b/g,
  (_, parts) => parts.replace('H', ' h ').replace('M', ' min ').replace('S', ' s').trim());

const on = ({ candidate }) => candidate && element('span', {}, 'on ', literal(candidate));

function state({ running, run_requested: requested, paused, next_slot_millis: next, waits_for_connection: waits }) {
  const isOverdue = !paused && Date.now() - next > OVERDUE_MILLIS;
  if (running?.result === 'RUNNING') {
    return withNote(waits ? 'waits for a connection' : good('running'),
      element('span', {}, 'since ', time(running.began_millis)), on(running), paused && 'then paused');
  }
  if (running) {
    const isCutOff = running.result === 'CUT_OFF';
    return withNote(bad(isCutOff ? 'cut off' : 'unconfirmed'),
      element('span', {}, 'began ', time(running.began_millis)), on(running), paused && 'paused',
      isCutOff && isOverdue && bad('overdue'));
  }
  if (paused) return withNote(element('strong', {}, 'paused'), requested && 'run requested');
  if (isOverdue) return withNote(bad('overdue'), requested && 'run requested');
  return requested ? 'run requested' : 'waiting';
}

function result({ last_run: last, last_success_millis: success, last_failure_millis: failure }) {
  if (last.result === 'SUCCEEDED') return outcome(last, failure && element('span', {}, 'last failure ', time(failure)));
  return outcome(last, success ? element('span', {}, 'last success ', time(success)) : 'no success yet');
}

function nextRun({ paused, running, next_slot_millis: next, unfinished = [] }) {
  const retry = Math.min(...unfinished.map(({ next_attempt_millis: at = Infinity }) => Number(at)));
  if (!paused && !running && retry < Number(next)) return withNote(time(retry), 'a further attempt');
  if (paused || !next) return '';
  const left = next - Date.now();
  if (left < 0 && running?.result === 'RUNNING') return 'after this run';
  return withNote(time(next), left >= 0 ? `in ${duration(left)}` : `${duration(-left)} ago`);
}

function button({ election, name = '' }, action, label) {
  const job = visible(name || election);
  const onclick = async () => {
    say('#failure', '');
    try {
      await call('mandate/job', { election, name, action }, place().group);
      say('#news', DONE[action].replace('%', () => job));
    } catch (failure) {
      say('#failure', `${label} ${job}: ${failure.message}`);
    }
  };
  return element('button', { onclick, ariaLabel: `${label} ${job}` }, label);
}

function actions(job) {
  if (!job.may_steer) return 'read-only';
  return element('div', {}, button(job, 'RUN', 'Run now'),
    job.paused ? button(job, 'RESUME', 'Resume') : button(job, 'PAUSE', 'Pause'));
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
  return [
    id, title, state(job), last ? withNote(time(last.began_millis), on(last), length) : 'never',
    last ? result(job) : '', nextRun(job),
    withNote(count(runs), failures && `${count(failures)} failed`, skips && `${count(skips)} skipped`,
      givenUp && bad(`${count(givenUp)} given up`)),
    actions(job),
  ];
}

function unfinishedRow({ election, name = '', may_steer: maySteer }, each) {
  const { slot, requested, attempts, next_attempt_millis: next } = each;
  return [slot, withNote(time(Date.parse(slot)), requested && 'requested'), count(attempts),
    next ? time(next) : bad('given up'),
    maySteer ? button({ election, name: `${name}/${slot}` }, 'RETRY', 'Retry') : 'read-only'];
}

/** Shows the run in progress, or else the last one. */
function partitionRow(partition, index) {
  const { election, name, running, last_run: last } = partition;
  const { candidate, slot_millis: slot, duration_millis: millis } = running ?? last ?? {};
  const isRunning = running?.result === 'RUNNING' && !partition.waits_for_connection;
  return [
    name, link(`${election}/${name}`, String(index)), isRunning ? good('running') : state(partition),
    candidate ? literal(candidate) : '', slot ? time(slot) : '', millis ? took(Number(millis)) : '',
    last && !running ? outcome(last) : '',
  ];
}

export function showJobs({ jobs = [], job }) {
  fill('#job-rows', jobs.map(row));
  const unfinished = job?.unfinished ?? [];
  find('#unfinished-rows').hidden = !unfinished.length;
  fill('#unfinished-rows', unfinished.map((slot) => unfinishedRow(job, slot)));
  const partitions = job?.partitions ?? [];
  find('#job-partition-rows').hidden = !partitions.length;
  fill('#job-partition-rows', partitions.map(partitionRow));
  find('#run-plot').hidden = partitions.length > 0;
  find('#run-rows').hidden = partitions.length > 0;
  showRuns(job);
}
