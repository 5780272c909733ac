package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.store.LeaseStore;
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
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

/**
 * The properties of elections.
 *
 * @param enabled Whether the application takes part in elections. If not, as in local runs and tests, no store is
 *     opened, no job or leader-only bean runs, and locks exclude only the threads of this process.
 * @param election Name of the default election. Defaults to 'spring.application.name'.
 * @param candidate Name of this instance, for people. Defaults to the host's name and the process' id.
 * @param ttl TTL of the lease: how long a dead leader may go unnoticed.
 * @param drainTimeout How long jobs, calls and beans may take to finish in a hand-over. Keep it below
 *     'spring.lifecycle.timeout-per-shutdown-phase'.
 * @param priority Priority of this instance, 0 to 100. A leader hands over to a candidate with a higher one.
 * @param elections Settings of single elections and locks, by name.
 * @param earlyTakeOver How long the lease outlives this instance's connection to the store, as '150ms'; 0 for the whole
 *     TTL. Two terms can overlap if a living leader's connection is closed and it does not renew in that time, so use
 *     this only for guarded work.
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
    @ConstructorBinding
    public MandateProperties {}

    /** Without early take-over. */
    public MandateProperties(
            boolean enabled,
            @Nullable String election,
            String candidate,
            Duration ttl,
            Duration drainTimeout,
            int priority,
            Map<String, Overrides> elections) {
        this(enabled, election, candidate, ttl, drainTimeout, priority, elections, Duration.ZERO);
    }

    /**
     * What differs in one election.
     *
     * @param ttl TTL of the lease.
     * @param drainTimeout How long work may take to finish in a hand-over.
     * @param priority Priority of this instance, 0 to 100.
     * @param earlyTakeOver How long the lease outlives the connection to the store; 0 for the whole TTL.
     */
    public record Overrides(
            @Nullable Duration ttl,
            @Nullable Duration drainTimeout,
            @Nullable Integer priority,
            @Nullable Duration earlyTakeOver) {
        @ConstructorBinding
        public Overrides {}

        /** With the early take-over of all elections. */
        public Overrides(@Nullable Duration ttl, @Nullable Duration drainTimeout, @Nullable Integer priority) {
            this(ttl, drainTimeout, priority, null);
        }
    }

    ElectionBuilder describe(LeaseStore store, String name) {
        Overrides own = elections.getOrDefault(name, new Overrides(null, null, null));
        return Election.on(store)
                .name(name)
                .candidate(candidate)
                .ttl(Objects.requireNonNullElse(own.ttl, ttl))
                .earlyTakeOver(Objects.requireNonNullElse(own.earlyTakeOver, earlyTakeOver))
                .drainTimeout(Objects.requireNonNullElse(own.drainTimeout, drainTimeout))
                .priority(Objects.requireNonNullElse(own.priority, priority));
    }

    /** With a misspelt name an instance would lead another election. The other prefixes check themselves. */
    static void refuseUnknown(Environment environment) {
        List<ConfigurationPropertySource> sources = new ArrayList<>();
        ConfigurationPropertySources.get(environment)
                .forEach(source -> sources.add(source.filter(
                        name -> !name.toString().matches("mandate\\.(store|guard|jobs|methods|move)\\..*"))));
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
