package io.mandate.spring.boot.test;

import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * Replaces the application's store with an in-memory store in a test, and adds a {@link TestLeadership} bean. Use it
 * with {@code @SpringBootTest} or with a test slice. A leader that a test has paused is resumed after that test.
 *
 * <p>Cached application contexts may share a guarded database. While a test uses one context, the idle contexts with
 * the same election stop their candidates, and start them again when a test uses those contexts.
 *
 * @apiNote For applications with jobs.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ImportAutoConfiguration({TestStoreConfiguration.class, MandateAutoConfiguration.class})
@ExtendWith(ResumeAfterEach.class)
public @interface AutoConfigureMandate {}
