package com.example.recipes;

import io.mandate.election.job.Pieces;
import io.mandate.spring.boot.GuardedJob;
import java.time.Instant;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.JobExecutionException;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.JobInstanceAlreadyCompleteException;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.stereotype.Component;

/** Launches a job of Spring Batch once for each night. */
@Component
class NightlyImport {
    private final JobOperator operator;
    private final JobRepository repository;
    private final Job job;

    NightlyImport(JobOperator operator, JobRepository repository, Job job) {
        this.operator = operator;
        this.repository = repository;
        this.job = job;
    }

    @GuardedJob(name = "import", cron = "0 0 3 * * *")
    void launch(Instant slot, Pieces pieces) throws JobExecutionException {
        repository.findRunningJobExecutions(job.getName()).forEach(operator::recover);
        JobParameters parameters =
                new JobParametersBuilder().addString("slot", slot.toString()).toJobParameters();
        try {
            JobExecution execution = operator.start(job, parameters);
            if (execution.getStatus() != BatchStatus.COMPLETED) {
                throw new IllegalStateException("the import has ended with " + execution.getStatus());
            }
        } catch (JobInstanceAlreadyCompleteException done) {
            // An earlier attempt has finished this slot.
        }
    }
}
