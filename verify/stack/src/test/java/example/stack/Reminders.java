package example.stack;

import java.util.UUID;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.JobExecutionException;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;

/** Does its work in a job of Spring Batch. */
@Component
class Reminders {
    private final Work work;
    private final JobOperator operator;
    private final Job batch;

    Reminders(Work work, JobOperator operator, JobRepository repository, PlatformTransactionManager transactions) {
        this.work = work;
        this.operator = operator;
        this.batch = new JobBuilder("remind", repository)
                .start(new StepBuilder("remind", repository)
                        .tasklet(
                                (contribution, chunk) -> {
                                    work.handle("remind");
                                    return RepeatStatus.FINISHED;
                                },
                                transactions)
                        .build())
                .build();
    }

    void send() throws JobExecutionException {
        if (work.isOpen("remind")) {
            operator.start(
                    batch,
                    new JobParametersBuilder()
                            .addString("run", UUID.randomUUID().toString())
                            .toJobParameters());
        }
    }
}
