package io.mandate.spring.boot.internal.annotations;

import io.mandate.election.spi.Frameworks;
import io.mandate.spring.boot.MandateConfigurationException;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/**
 * Reads the compatibility switch {@value #PROPERTY}, which restores the behaviour of earlier releases. It is normally a
 * system property, but 0.0.3 to 0.0.5 are also accepted in the application's Spring properties. The value 0.0.3 affects
 * only this context. The others also affect the library, so they hold for the process while the context is open.
 */
public final class BehaveLike implements BeanFactoryPostProcessor, DisposableBean {
    private static final String PROPERTY = "mandate.behave-like";
    private static final List<String> RELEASES = List.of("0.0.3", "0.0.4", "0.0.5");

    private final List<Runnable> takeBack;

    /**
     * Applies the switch. This bean is a post-processor so that Spring creates it before the beans that depend on the
     * switch.
     */
    public BehaveLike(Environment environment) {
        takeBack = ofApplication(environment).stream()
                .filter(release -> !release.equals("0.0.3"))
                .map(Frameworks::behaveLike)
                .toList();
    }

    /**
     * Returns true if a call releases its lock or leadership as soon as its method returns, as in 0.0.3, and false if
     * the caller's transaction keeps them until it completes.
     */
    public static boolean releasesAtReturn(Environment environment) {
        try {
            return ofApplication(environment).contains("0.0.3") || Frameworks.behavesLike("0.0.3");
        } catch (IllegalArgumentException refused) {
            throw new MandateConfigurationException(refused, "Correct the system property " + PROPERTY + ".");
        }
    }

    /** Returns the releases that the application's Spring properties name, ignoring the system property. */
    private static List<String> ofApplication(Environment environment) {
        String value = environment.getProperty(PROPERTY, "");
        List<String> named = value.isEmpty() || value.equals(System.getProperty(PROPERTY))
                ? List.of()
                : Stream.of(value.split(",", -1)).map(String::strip).toList();
        if (!RELEASES.containsAll(named)) {
            throw new MandateConfigurationException(
                    "The property " + PROPERTY + " is '" + value + "', but only " + String.join(", ", RELEASES)
                            + " have an effect outside the system properties.",
                    "Name one of them, or several with commas, or pass the property to the JVM with -D.");
        }
        return named;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {}

    @Override
    public void destroy() {
        takeBack.forEach(Runnable::run);
    }
}
