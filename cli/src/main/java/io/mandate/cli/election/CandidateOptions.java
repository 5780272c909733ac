package io.mandate.cli.election;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.supervise.SupervisedCommand;
import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of commands that are candidates in an election. */
final class CandidateOptions {
    @Mixin
    ElectionStoreOptions store;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "5s",
            description = {
                "TTL of the leader's lease: how long a dead leader can remain undetected (${DEFAULT-VALUE}).",
                "From 100ms with Mandate; whole seconds from 2s with etcd."
            })
    Duration ttl;

    @Option(
            names = "--early-take-over",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "0s",
            description = "On Mandate and PostgreSQL, end the lease so long after this process' connection was closed,"
                    + " as 150ms (default: only after the TTL). Two leaders can overlap if a living one does not"
                    + " reconnect in that time, so use it only if the resource compares the token.")
    Duration earlyTakeOver;

    @Option(
            names = "--candidate",
            paramLabel = "NAME",
            description = "The name of this candidate (default: host name and process id).")
    @Nullable
    String candidate;

    @Option(
            names = "--priority",
            paramLabel = "0-100",
            defaultValue = "0",
            description = "A leader hands over to a waiting candidate with a higher priority (${DEFAULT-VALUE}).")
    int priority;

    /**
     * Prepares the supervision of a child command. Call it before {@link #join}, because it sets a system property for
     * the candidate.
     */
    SupervisedCommand supervise(List<String> command, Duration grace) {
        // Stop a successor on this host from taking over as soon as it sees that this process has ended, because the
        // child command may still be running then.
        System.setProperty("io.mandate.markProcess", "false");
        store.tellIfLoginIsNotPassedOn();
        return new SupervisedCommand(command, ttl, grace, earlyTakeOver);
    }

    /** Joins an election or a lock. A setting out of its bounds is a usage error. */
    <E> E join(OpenStore open, String election, Function<ElectionBuilder, E> kind) {
        try {
            ElectionBuilder builder = Election.on(open.store())
                    .name(election)
                    .ttl(ttl)
                    .earlyTakeOver(earlyTakeOver)
                    .priority(priority);
            return kind.apply(candidate == null ? builder : builder.candidate(candidate));
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
    }
}
