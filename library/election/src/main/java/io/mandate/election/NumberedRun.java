package io.mandate.election;

/**
 * A run in the {@linkplain Jobs#history history} of a job.
 *
 * @param number counts the job's runs from 1, as {@link JobStatus#runs} does. A gap between two numbers stands for runs
 *     that the history has not kept
 * @param run a run that has ended
 * @apiNote For applications with jobs.
 */
public record NumberedRun(long number, JobRun run) {}
