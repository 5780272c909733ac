package io.mandate.spring.boot.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;

/**
 * Adds a {@link JobChecks} bean to a test, and includes {@link AutoConfigureMandate}. No job runs by its schedule.
 *
 * @apiNote For applications with jobs.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@AutoConfigureMandate
@Import({ObservedJobs.class, JobChecks.class})
@TestPropertySource(properties = "mandate.jobs.enabled=false")
public @interface AutoConfigureJobChecks {}
