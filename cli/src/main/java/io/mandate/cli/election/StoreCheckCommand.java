package io.mandate.cli.election;

import io.mandate.cli.support.DurationConverter;
import io.mandate.cli.support.ExitCode;
import io.mandate.cli.support.Fields;
import io.mandate.cli.support.Output;
import io.mandate.cli.support.SettingException;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Stores;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mandate store check}. */
@Command(
        name = "check",
        description = {
            "Test a store, and print its guarantees, how fast it answers, and how many requests an election needs.",
            "Several clients write a key at a time, to see whether the store accepts one of them only.",
            "Writes a few records, and deletes the keys in them. Exit code 1 if the store is no place for elections."
        },
        mixinStandardHelpOptions = true)
final class StoreCheckCommand implements Callable<Integer> {
    private static final int SAMPLES = 20;
    private static final long SECONDS_PER_DAY = 86_400;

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

    /** For scripts, which get one line at the end. People get each finding at once. */
    private final Fields result = new Fields();

    @Override
    public Integer call() throws Exception {
        if (candidates < 1) {
            throw new SettingException(
                    "--candidates " + candidates + " is below 1: an election needs one to have a leader");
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
            measure(store);
            if (!keepsConditions()) {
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

    private boolean keepsConditions() throws Exception {
        int winners = WriteRaces.winners(this::open);
        if (winners > 1) {
            refuse("would have several leaders: " + winners + " of " + WriteRaces.CLIENTS
                    + " clients have replaced 1 version; use another store");
            return false;
        }
        print("writes", "1 of " + WriteRaces.CLIENTS + " clients won each of " + WriteRaces.RACES + " races");
        return true;
    }

    private LeaseStore open() {
        return Stores.open(address, timeout.duration, StoreCheckCommand.class.getClassLoader());
    }

    /** Also tests that the store keeps conditions: the first request to a store with emulated leases does. */
    private void measure(LeaseStore store) throws Exception {
        LeaseGrant lease = answer(store.grant(store.guarantees().ttlMillisMin() * SAMPLES));
        String key =
                "mandate/check/" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "/key";
        long[] reads = new long[SAMPLES];
        long[] writes = new long[SAMPLES];
        long version = 0;
        for (int i = 0; i < SAMPLES; i++) {
            long startNanos = System.nanoTime();
            answer(store.read(key));
            long betweenNanos = System.nanoTime();
            CasResult written = answer(store.compareAndSet(key, version, "sample " + i, lease.leaseId()));
            reads[i] = betweenNanos - startNanos;
            writes[i] = System.nanoTime() - betweenNanos;
            version = written instanceof CasResult.Written now ? now.entry().version() : 0;
        }
        answer(store.revoke(lease.leaseId()));
        result.with("readMillis", Fields.rounded(median(reads), 1))
                .with("writeMillis", Fields.rounded(median(writes), 1));
        print(
                "latency",
                String.format(
                        Locale.ROOT, "%.1f ms to read a key, %.1f ms to write it", median(reads), median(writes)));
    }

    private static double median(long[] nanos) {
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e6;
    }

    private static <A> A answer(CompletionStage<A> request) throws Exception {
        try {
            return request.toCompletableFuture().get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof StoreException cause ? cause : failed;
        }
    }

    private void print(String what, String text) {
        output.print(List.of(), () -> List.of(String.format("%-10s %s", what, text)));
    }

    private void refuse(String reason) {
        print("elections", reason);
        output.print(result.absent(1).with("electable", false).with("reason", "elections " + reason));
    }
}
