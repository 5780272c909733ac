package io.mandate.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Elections among members whose fsyncs last longer than the election timeout of a second, in virtual time. */
class SlowDiskElectionTest {
    private static final long MILLIS = 1_000_000;
    private static final int SEEDS = 20;

    /** A core, and a disk that writes all that waits with one fsync. */
    private static final class Member {
        private final RaftCore core;
        private final long fsyncMillis;
        private final List<Ready> waiting = new ArrayList<>();
        private List<Ready> writing = List.of();
        private long writtenMillis;

        Member(long id, int voters, long fsyncMillis, long seed) {
            this.fsyncMillis = fsyncMillis;
            this.core = new RaftCore(
                    RaftOptions.of(1_000 * MILLIS, 250 * MILLIS, 0),
                    id,
                    HardState.FIRST,
                    Snapshot.initial(Configuration.ofVoters(
                            LongStream.rangeClosed(1, voters).toArray())),
                    List.of(),
                    new SplittableRandom(seed * voters + id),
                    0);
        }

        void iterate(long millis, List<Message> arrived, List<Message> sent) {
            core.advanceTo(millis * MILLIS);
            arrived.forEach(core::receive);
            if (millis >= writtenMillis) {
                for (Ready written : writing) {
                    sent.addAll(written.durableMessages());
                    core.persisted(written.number());
                }
                writing = List.of();
            }
            for (Optional<Ready> ready = core.ready(); ready.isPresent(); ready = core.ready()) {
                sent.addAll(ready.get().messages());
                ready.filter(Ready::needsDisk).ifPresent(waiting::add);
            }
            if (writing.isEmpty() && !waiting.isEmpty()) {
                writing = List.copyOf(waiting);
                waiting.clear();
                writtenMillis = millis + fsyncMillis;
            }
        }
    }

    /** The members that are named run, and the other voters are down. */
    @ParameterizedTest
    @CsvSource({
        "3, 1000 1000",
        "3, 3000 3000",
        "3, 3000 3000 3000",
        "3, 5 3000",
        "3, 3000 5",
        "5, 5 5 3000",
        "5, 3000 5 5",
        "5, 300 1000 3000",
        "5, 2000 2000 2000 2000"
    })
    void theFirstElectionSucceeds(int voters, String fsyncMillis) {
        long[] fsyncs = Arrays.stream(fsyncMillis.split(" ", -1))
                .mapToLong(Long::parseLong)
                .toArray();
        for (int seed = 0; seed < SEEDS; seed++) {
            List<Member> members = new ArrayList<>();
            for (long fsync : fsyncs) {
                members.add(new Member(members.size() + 1, voters, fsync, seed));
            }
            run(members, 20_000);
            for (Member member : members) {
                RaftCore.Status status = member.core.status();
                assertThat(status.committedIndex())
                        .as("seed %d: %s", seed, status)
                        .isEqualTo(1);
                assertThat(status.term()).as("seed %d: %s", seed, status).isEqualTo(1);
            }
        }
    }

    private static void run(List<Member> members, long millisMax) {
        List<Message> inFlight = List.of();
        for (long millis = 0; millis < millisMax; millis += 5) {
            List<Message> sent = new ArrayList<>();
            for (int i = 0; i < members.size(); i++) {
                long id = i + 1L;
                members.get(i)
                        .iterate(
                                millis,
                                inFlight.stream()
                                        .filter(message -> message.to() == id)
                                        .toList(),
                                sent);
            }
            inFlight = sent;
        }
    }
}
