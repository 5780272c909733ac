package io.mandate.election.internal.elections.runtime;

import io.mandate.election.Election;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lets other packages reach the candidates behind a public {@link Election}. Thread-safe. */
public final class ElectionAccess {
    private static volatile @Nullable Function<Election, List<ElectionDriver>> drivers;

    private ElectionAccess() {}

    /** Called once, by the initialiser of {@link Election}, which has run before any election exists. */
    public static void install(Function<Election, List<ElectionDriver>> ofElection) {
        drivers = ofElection;
    }

    /** Returns the election's own candidate, and those of its spread jobs and partitions. */
    public static List<ElectionDriver> driversOf(Election election) {
        return Objects.requireNonNull(drivers).apply(election);
    }
}
