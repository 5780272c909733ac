package io.mandate.spring.boot.test;

import io.mandate.spring.boot.internal.annotations.GuardUse;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Gives a test's context a {@link CachedContext} if it has jobs on Spring's scheduler, even without
 * {@link AutoConfigureMandate}. Such contexts share the application's store, so the first one would otherwise run the
 * jobs for all later tests. It is registered in {@code spring.factories}.
 */
final class ScheduledJobsInTests implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
        return new Customizer();
    }

    /** All instances are equal, because they are a part of the key of Spring's cache. */
    private record Customizer() implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            context.addBeanFactoryPostProcessor(beans -> {
                if (beans.getBeanNamesForType(CachedContext.class, true, false).length == 0
                        && beans.getBeanNamesForType(ApplicationCandidates.class, true, false).length == 1
                        && GuardUse.hasJobsOfSpring(beans)) {
                    beans.registerSingleton(
                            "mandateCachedContext",
                            new CachedContext(() -> beans.getBean(ApplicationCandidates.class)));
                }
            });
        }
    }
}
