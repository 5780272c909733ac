package io.mandate.bench.footprint;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.WithLock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * One instance of an application with a nightly job and a locked method. It answers each line of its input with
 * {@code answer} and a number.
 */
final class Instance {
    private static final String NIGHTLY = "0 0 3 * * *";

    private Instance() {}

    @EnableAutoConfiguration
    static class OnMandate implements Runnable {
        @LeaderScheduled(cron = NIGHTLY)
        public void nightly() {}

        @Override
        @WithLock(name = "stock")
        public void run() {}
    }

    @EnableAutoConfiguration
    @EnableScheduling
    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class OnShedLock implements Runnable {
        @Bean
        static LockProvider lockProvider(DataSource pool) {
            return new JdbcTemplateLockProvider(pool);
        }

        @Scheduled(cron = NIGHTLY)
        @SchedulerLock(name = "nightly")
        public void nightly() {}

        @Override
        @SchedulerLock(name = "stock")
        public void run() {}
    }

    /** The arguments are the side and the URL of the database */
    public static void main(String[] arguments) throws IOException, SQLException {
        Class<? extends Runnable> type = arguments[0].equals(Footprint.SHEDLOCK) ? OnShedLock.class : OnMandate.class;
        ApplicationContext context = new SpringApplicationBuilder(type)
                .properties(
                        "spring.application.name=shop",
                        "spring.main.banner-mode=off",
                        "spring.datasource.url=" + arguments[1],
                        "spring.datasource.hikari.keepalive-time=0")
                .run();
        HikariDataSource pool = context.getBean(HikariDataSource.class);
        pool.getConnection().close();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            long answer = switch (line) {
                case "pool" -> pool.getHikariPoolMXBean().getTotalConnections();
                case "cpu" ->
                    ProcessHandle.current()
                            .info()
                            .totalCpuDuration()
                            .orElseThrow()
                            .toMillis();
                case "threads" -> threads("(mandate|scheduling)-.*");
                case "timers" -> threads(".*[dD]elayScheduler|PostgreSQL-JDBC-SharedTimer.*");
                default -> call(context.getBean(type), Integer.parseInt(line));
            };
            System.out.println("answer " + answer);
        }
        Runtime.getRuntime().halt(0);
    }

    private static long threads(String names) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches(names))
                .count();
    }

    private static long call(Runnable locked, int times) {
        for (int i = 0; i < times; i++) {
            locked.run();
        }
        return times;
    }
}
