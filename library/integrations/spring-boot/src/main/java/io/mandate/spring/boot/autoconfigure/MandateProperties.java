package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.internal.properties.CompositeDurations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

/**
 * The properties {@code mandate.*}, which configure the application's elections and locks.
 *
 * @param enabled Whether the application takes part in elections. If false, as for local runs and tests, no store is
 *     opened, no job or leader-only bean runs, and locks exclude only the threads of this process.
 * @param election Name of the default election, which must be the same on all instances. Defaults to
 *     'spring.application.name'.
 * @param candidate Name of this instance, as shown to operators. Defaults to the host name and the process id.
 * @param ttl TTL of the lease, which is how long a dead leader may go unnoticed.
 * @param drainTimeout How long a hand-over waits for running work, and for the tasks of session-guarded jobs. Then jobs
 *     and beans are interrupted, but leader-only calls go on while the next instance leads. Keep it below
 *     'spring.lifecycle.timeout-per-shutdown-phase'.
 * @param priority Priority of this instance, from 0 to 100. A leader hands over to a candidate with a higher priority.
 * @param elections Overrides for individual elections and locks, by name.
 * @param earlyTakeOver Grace period, such as '150ms', after which the lease ends once this instance's connection to the
 *     store has closed. With 0, the lease lasts for its whole TTL. Two terms can overlap if a live leader loses its
 *     connection and does not renew within the grace period, so use this only for guarded work.
 */
@ConfigurationProperties("mandate")
public record MandateProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable String election,
        @DefaultValue("") String candidate,
        @DefaultValue("5s") Duration ttl,
        @DefaultValue("20s") Duration drainTimeout,
        @DefaultValue("0") int priority,
        @DefaultValue Map<String, Overrides> elections,
        @DefaultValue("0s") Duration earlyTakeOver) {
    /**
     * The properties {@code mandate.elections.NAME.*}, which override the general settings for one election or lock.
     *
     * @param ttl TTL of the lease. Defaults to 'mandate.ttl'.
     * @param drainTimeout How long a hand-over waits for running work. Defaults to 'mandate.drain-timeout'.
     * @param priority Priority of this instance, from 0 to 100. Defaults to 'mandate.priority'.
     * @param earlyTakeOver Grace period after which the lease ends once the connection to the store has closed, or 0
     *     for the whole TTL. Defaults to 'mandate.early-take-over'.
     */
    public record Overrides(
            @Nullable Duration ttl,
            @Nullable Duration drainTimeout,
            @Nullable Integer priority,
            @Nullable Duration earlyTakeOver) {}

    ElectionBuilder describe(LeaseStore store, String name) {
        Overrides own = elections.getOrDefault(name, new Overrides(null, null, null, null));
        return Election.on(store)
                .name(name)
                .candidate(candidate)
                .ttl(Objects.requireNonNullElse(own.ttl, ttl))
                .earlyTakeOver(Objects.requireNonNullElse(own.earlyTakeOver, earlyTakeOver))
                .drainTimeout(Objects.requireNonNullElse(own.drainTimeout, drainTimeout))
                .priority(Objects.requireNonNullElse(own.priority, priority));
    }

    /** Returns the name of the default election; empty if there is none. */
    String defaultElection(Environment environment) {
        return Objects.requireNonNullElse(election, environment.getProperty("spring.application.name", ""));
    }

    /**
     * Rejects unknown {@code mandate.*} properties, because a misspelt property could make an instance lead another
     * election. Sections such as {@code mandate.store} are checked by their own properties classes.
     */
    static void refuseUnknown(Environment environment) {
        List<ConfigurationPropertySource> sources = new ArrayList<>();
        ConfigurationPropertySources.get(environment)
                .forEach(source -> sources.add(source.filter(
                        name -> !name.toString().matches("mandate\\.(store|guard|jobs|methods|move|outbox)\\..*"))));
        new Binder(sources, new PropertySourcesPlaceholdersResolver(environment))
                .bind(
                        "mandate",
                        Bindable.of(MandateProperties.class),
                        new CompositeDurations(new NoUnboundElementsBindHandler(
                                BindHandler.DEFAULT, new UnboundElementsSourceFilter())));
    }

    static boolean isEnabled(Environment environment) {
        return Binder.get(environment).bind("mandate.enabled", Boolean.class).orElse(true);
    }
}
