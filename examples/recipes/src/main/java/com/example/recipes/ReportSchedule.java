package com.example.recipes;

import io.mandate.spring.boot.LeaderTasks;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.support.CronTrigger;

/** Runs a job by a cron expression that a table has. */
@Configuration
class ReportSchedule {
    @Bean
    SchedulingConfigurer report(LeaderTasks leader, JdbcClient jdbc) {
        Runnable report = () ->
                jdbc.sql("INSERT INTO report (made) VALUES (CURRENT_TIMESTAMP)").update();
        Trigger fromTable = context -> {
            String cron = jdbc.sql("SELECT cron FROM schedule WHERE job = 'report'")
                    .query(String.class)
                    .single();
            return new CronTrigger(cron).nextExecution(context);
        };
        return registrar -> registrar.addTriggerTask(leader.guarded("report", report), fromTable);
    }
}
