package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.spi.retry.LogText;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Warns after startup of settings under {@code mandate.elections.<name>} whose election or lock the application has not
 * used, which suggests a typo. It is not an error, because another profile may use the name, or the application may use
 * it later. Thread-safe.
 */
final class UnusedElections implements ApplicationListener<ContextRefreshedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(UnusedElections.class);

    /** Limits the names that are remembered during startup, when the application may take any number of locks. */
    private static final int NAMES_MAX = 50;

    private final Set<String> configured;
    private final ApplicationContext context;
    private final Set<String> used = new TreeSet<>();
    private volatile boolean started;

    UnusedElections(Set<String> configured, ApplicationContext context) {
        this.configured = configured;
        this.context = context;
    }

    /** Records that the application has asked for the election or lock with this name. Ignored after startup. */
    void used(String name) {
        if (!started) {
            synchronized (used) {
                // Skip a name with a slash unless it is configured, because most such names belong to keyed locks.
                if (configured.contains(name) || (used.size() < NAMES_MAX && !name.contains("/"))) {
                    used.add(name);
                }
            }
        }
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        // Ignore the events of child contexts, which Spring also delivers to this listener.
        if (event.getApplicationContext() != context) {
            return;
        }
        started = true;
        ApplicationCandidates candidates = context.getBean(ApplicationCandidates.class);
        synchronized (used) {
            candidates.all().forEach(candidate -> used.add(candidate.name()));
            used.addAll(candidates.lockNames());
            configured.stream().filter(name -> !used.contains(name)).forEach(this::warnOf);
        }
    }

    private void warnOf(String name) {
        LOG.warn(
                "election-settings-unused property={} known={} remedy=\"{}\"",
                LogText.word("mandate.elections." + name),
                LogText.word(used),
                "correct the name, unless another profile has it or the application asks for it later;"
                        + " write a name with a slash or a dot as mandate.elections[a/b]");
    }
}
