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
 * Replaces the application's store by one in memory, and adds the bean {@link TestLeadership}. For
 * {@code @SpringBootTest}, and for slices. A pause ends with its test.
 *
 * <p>Contexts may share a guarded database. When a test uses one of them, the candidates of the idle others with the
 * same election stop, until a test uses those again.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ImportAutoConfiguration({TestStoreConfiguration.class, MandateAutoConfiguration.class})
@ExtendWith(ResumeAfterEach.class)
public @interface AutoConfigureMandate {}
