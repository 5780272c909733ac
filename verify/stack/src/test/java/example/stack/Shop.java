package example.stack;

import io.mandate.spring.boot.GuardedJob;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.spring.boot.LeaderTasks;
import java.time.Duration;
import java.time.Instant;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

/**
 * The application. It has a job of each form if Mandate is on its class path, and otherwise plain scheduled methods.
 */
@Configuration
@EnableAutoConfiguration
@EnableCaching
@EnableResilientMethods
@EnableScheduling
@Import({Work.class, Counter.class, Reminders.class})
class Shop {
    private static final String MANDATE = "io.mandate.spring.boot.LeaderOnly";

    static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    @Bean
    Archive archive(Work work) {
        return new Archive(work);
    }

    @Bean
    SecurityFilterChain security(HttpSecurity http) {
        return http.csrf(csrf -> csrf.disable())
                .httpBasic(Customizer.withDefaults())
                .authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
                .build();
    }

    @Configuration
    @ConditionalOnMissingClass(MANDATE)
    static class Plain {
        @Autowired
        Work work;

        @Autowired
        Reminders reminders;

        @Scheduled(fixedDelay = 1_000)
        void run() throws Exception {
            work.handle("bill");
            work.handle("report");
            reminders.send();
        }
    }

    @Configuration
    @ConditionalOnClass(name = MANDATE)
    static class Guarded {
        @Autowired
        Work work;

        @Autowired
        Reminders reminders;

        @GuardedJob(name = "bill", fixedRate = "1s")
        void bill(Instant slot) {
            work.handle("bill");
        }

        @LeaderScheduled(name = "remind", fixedDelay = "1s", guarded = true)
        void remind() throws Exception {
            reminders.send();
        }

        @Bean
        SchedulingConfigurer report(LeaderTasks leader) {
            return registrar -> registrar.addFixedDelayTask(
                    leader.guarded("report", () -> work.handle("report")), Duration.ofSeconds(1));
        }
    }
}
