package io.mandate.verify.history;

import io.mandate.verify.history.ClientOperation.Outcome;
import io.mandate.verify.history.ClientOperation.Read;
import io.mandate.verify.history.ClientOperation.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Histories of a correct store: operations take effect one after the other, and their times are widened. */
final class RandomHistories {
    private RandomHistories() {}

    /** @param overlap over how many neighbours on each side an operation may reach */
    static History of(long seed, int length, int keys, int overlap) {
        SplittableRandom random = new SplittableRandom(seed);
        Map<Integer, KeyVersion> state = new HashMap<>();
        Map<Integer, Long> seenRevisions = new HashMap<>();
        List<LogEntry> log = new ArrayList<>();
        List<ClientOperation> operations = new ArrayList<>();
        for (int value = 1; value <= length; value++) {
            long effect = 10L * (value + overlap);
            long call = value == 1 ? 0 : effect - random.nextInt(10 * overlap + 1);
            long returned = effect + random.nextInt(10 * overlap + 1);
            int key = random.nextInt(keys);
            KeyVersion present = state.getOrDefault(key, KeyVersion.ABSENT);
            long revision = 1L + log.size();
            long expected = random.nextBoolean() ? Write.UNCONDITIONAL : seenRevisions.getOrDefault(key, 0L);
            if (random.nextInt(3) == 0) {
                operations.add(new Read(key, revision, present, call, returned));
            } else if (expected != Write.UNCONDITIONAL && expected != present.modRevision()) {
                operations.add(new Write(key, value, expected, Outcome.REFUSED, revision, present, call, returned));
            } else {
                boolean answered = random.nextInt(5) > 0;
                if (answered || random.nextBoolean()) {
                    present = present.put(value, ++revision);
                    state.put(key, present);
                    log.add(new LogEntry(key, present));
                }
                operations.add(
                        answered
                                ? new Write(
                                        key,
                                        value,
                                        expected,
                                        Outcome.APPLIED,
                                        revision,
                                        KeyVersion.ABSENT,
                                        call,
                                        returned)
                                : new Write(key, value, expected, Outcome.UNKNOWN, 0, KeyVersion.ABSENT, call, call));
                if (!answered) {
                    continue;
                }
            }
            seenRevisions.put(key, present.modRevision());
        }
        return new History(2, log, operations);
    }
}
