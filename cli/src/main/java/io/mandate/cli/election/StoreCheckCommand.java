package io.mandate.cli.election;

import io.mandate.cli.arguments.DurationConverter;
import io.mandate.cli.connect.StoreAddress;
import io.mandate.cli.connect.TimeoutRetries;
import io.mandate.cli.exit.ExitCode;
import io.mandate.cli.exit.SettingException;
import io.mandate.cli.output.Fields;
import io.mandate.cli.output.Output;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.records.EmulatedLeases;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mandate store check}. */
@Command(
        name = "check",
        description = {
            "Test a store, and print its guarantees, how fast it answers, and how many requests an election needs.",
            "Several clients create or replace a key at once, to see whether the store accepts only one of them.",
            "Repeats a request that times out, for 30 seconds, and prints how many did.",
            "Writes some records, and deletes the keys in them. Exit code 1 if the store is no place for elections."
        },
        mixinStandardHelpOptions = true)
final class StoreCheckCommand implements Callable<Integer> {
    private static final long SECONDS_PER_DAY = 86_400;

    @Spec
    private CommandSpec spec;

    @Mixin
    private Output output;

    @Mixin
    private RequestTimeout timeout;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            defaultValue = "5s",
            description = "TTL of the election whose requests are counted (${DEFAULT-VALUE}).")
    private Duration ttl;

    @Option(
            names = "--candidates",
            paramLabel = "N",
            defaultValue = "3",
            description = "Its candidates, each in a process of its own (${DEFAULT-VALUE}).")
    private int candidates;

    @Parameters(paramLabel = "ADDRESS", description = "The store, such as etcd://localhost:2379.")
    private String address;

    /** Collects the findings for scripts, which get one line at the end. People get each finding at once. */
    private final Fields result = new Fields();

    @Override
    public Integer call() throws Exception {
        if (candidates < 1) {
            throw new SettingException(
                    "--candidates " + candidates + " is below 1: an election needs at least one candidate");
        }
        try (LeaseStore store = open()) {
            StoreGuarantees guarantees = store.guarantees();
            print("store", guarantees.store());
            result.with("store", guarantees.store())
                    .with("expiry", guarantees.expiry().name().toLowerCase(Locale.ROOT))
                    .with("ttlMillisMin", guarantees.ttlMillisMin());
            try {
                guarantees.requireElectable(ttl.toMillis());
            } catch (IllegalArgumentException unsafe) {
                result.absent(2); // not measured
                refuse("refuse it: " + unsafe.getMessage());
                return ExitCode.NO;
            }
            print("leases", describe(guarantees));
            if (!isSafe(store)) {
                return ExitCode.NO;
            }
            double perSecond = RequestEstimate.perSecond(guarantees, candidates, ttl);
            print(
                    "requests",
                    String.format(
                            Locale.ROOT,
                            "%.1f a second, %,.0f a day, for 1 idle election with %d candidates and a TTL of %s",
                            perSecond,
                            perSecond * SECONDS_PER_DAY,
                            candidates,
                            ttl.toString().substring(2).toLowerCase(Locale.ROOT)));
            output.print(result.with("requestsPerSecond", Fields.rounded(perSecond, 1))
                    .with("electable", true)
                    .absent(1));
            return ExitCode.OK;
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
    }

    private static String describe(StoreGuarantees guarantees) {
        String who = guarantees.expiry() == StoreGuarantees.Expiry.STORE
                ? "ended by the store"
                : "ended by the other clients, which see that a dead holder does not renew";
        return who + "; " + guarantees.ttlMillisMin() + " ms and longer";
    }

    private boolean isSafe(LeaseStore store) throws InterruptedException {
        TimeoutRetries retries =
                new TimeoutRetries(timeout.duration, spec.commandLine().getErr());
        Latencies latencies = Latencies.measure(store, retries);
        result.with("readMillis", Fields.rounded(latencies.readMillis(), 1))
                .with("writeMillis", Fields.rounded(latencies.writeMillis(), 1));
        print("latency", latencies.text());
        WriteRaces.Seen races = WriteRaces.run(WriteRaces.Kind.REPLACEMENT, this::open, retries);
        print("writes", races.text());
        WriteRaces.Seen creations = WriteRaces.run(WriteRaces.Kind.CREATION, this::open, retries);
        print("creations", creations.text());
        if (store instanceof EmulatedLeases onRecords) {
            print("missing", replaceMissingRecord(onRecords, retries));
        }
        if (retries.timeouts() > 0) {
            print("timeouts", retries.timeouts() + " after " + timeout.duration.toMillis() + " ms; each was repeated");
        }
        Optional<String> fault = fault(latencies, races).or(() -> fault(latencies, creations));
        fault.ifPresent(this::refuse);
        return fault.isEmpty();
    }

    /**
     * Tests whether the store accepts the replacement of a record that does not exist, and describes the outcome. The
     * outcome does not affect the verdict, because elections delete no records.
     */
    static String replaceMissingRecord(EmulatedLeases store, TimeoutRetries retries) throws InterruptedException {
        String write = "a replacement of a missing record ";
        try {
            return retries.answer(store::probeReplacementOfMissingRecord)
                    ? write + "was accepted, which is harmless while nobody deletes records"
                    : write + "was refused";
        } catch (StoreException failed) {
            return write + "failed: " + failed.getMessage();
        }
    }

    /**
     * Returns what would go wrong with elections on this store; empty if the store has passed the test.
     *
     * @throws StoreException if too many writes failed for a verdict
     */
    static Optional<String> fault(Latencies latencies, WriteRaces.Seen races) {
        if (races.winnersMax() > 1) {
            return Optional.of("would have several leaders: " + races.winnersMax() + " of " + WriteRaces.CLIENTS
                    + " clients have " + races.kind().deed + "; use another store");
        }
        if (races.isTooLittle() && races.failedWrites() > 0) {
            throw new StoreException("only " + races.won() + " of " + races.races() + " races had a winner, too few to"
                    + " judge the store. The last write that failed: " + races.lastFailure());
        }
        if (races.isTooLittle() || latencies.refusedWrites() > Latencies.SAMPLES / 2) {
            return Optional.of("would have no leader: most writes were refused at the version that was just read;"
                    + " see whether the store's reads are linearizable");
        }
        return Optional.empty();
    }

    private LeaseStore open() {
        return StoreAddress.open(address, timeout.duration);
    }

    private void print(String what, String text) {
        output.print(List.of(), () -> List.of(String.format("%-10s %s", what, text)));
    }

    private void refuse(String reason) {
        print("elections", reason);
        output.print(result.absent(1).with("electable", false).with("reason", "elections " + reason));
    }
}
