// How far the runs of a job have got, and what keeps the job from looking healthy.

import { bad, count, duration, element, literal, now } from './elements.js';
import { time, took } from './runs.js';

const pieces = (number) => `${count(number)} ${number === 1 ? 'piece' : 'pieces'}`;

export const isSlow = ({ progress }) => now() >= Number(progress?.slow_at_millis);
export const onlyWaits = ({ progress }) => progress?.waiting_runs > 0 && progress.waiting_runs === progress.runs;

/** What the job has left undone, whether it runs or not. */
export function concerns(job) {
  const { owes_slot: owes, lost = [], paused_partitions: paused, partition_count: partitions } = job;
  return [
    job.has_no_instance && 'no instance',
    owes && 'unfinished slot',
    lost.length && `${pieces(lost.reduce((sum, each) => sum + each.pieces, 0))} lost`,
    paused && `${count(paused)} of ${count(partitions)} partitions paused`,
  ].filter(Boolean).map(bad);
}

export const isHealthy = (job) => !isSlow(job) && !concerns(job).length;

/** Of several partitions, the piece is that of the run which is slow first. */
export function progressNotes(job) {
  const {
    runs, waiting_runs: waiting = 0, pieces_done: done = 0, piece, piece_began_millis: since, usual_millis: usual,
  } = job.progress ?? {};
  const age = () => duration(Math.max(0, now() - since));
  return [
    isSlow(job) && usual && `usually ${took(Number(usual))}`,
    job.partition_count && runs > waiting && `in ${count(runs - waiting)} of ${count(job.partition_count)} partitions`,
    waiting && !onlyWaits(job) && `${count(waiting)} waiting for a turn`,
    (done || since) && `${pieces(done)} done`,
    since && element('span', {}, 'in ', piece ? literal(piece) : 'a piece', ' since ', time(since), ` (${age()})`),
  ];
}
