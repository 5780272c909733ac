package io.mandate.verify.programs.jobs;

import io.mandate.election.Schedule;
import io.mandate.election.job.JdbcJob;
import io.mandate.verify.programs.Programs;
import java.io.FileNotFoundException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A job throws until a bank's file has come. The argument says when the file comes. */
final class LateInput {
    private static final Duration PERIOD = Duration.ofSeconds(12);

    /** Less than the shortest pause after a fourth failure, if each pause is twice as long as the last. */
    private static final Duration SHORTLY = Duration.ofMillis(3_500);

    private LateInput() {}

    public static void main(String[] args) throws Exception {
        Shop shop = new Shop(args[0]);
        boolean comesBeforeNextSlot = args[1].equals("beforeNextSlot");
        int failures = comesBeforeNextSlot ? 4 : 2;
        List<Instant> attempts = new CopyOnWriteArrayList<>();

        JdbcJob.start(shop.join(), "import", Schedule.fixedRate(PERIOD), shop.pool(4), (connection, slot) -> {
            attempts.add(slot);
            if (attempts.size() == failures) {
                // This attempt waits for the bank in vain, and the file comes just after it.
                Instant until = slot.plus(PERIOD).minus(comesBeforeNextSlot ? SHORTLY : Duration.ZERO);
                Programs.await(() -> Instant.now().isAfter(until));
            }
            if (attempts.size() <= failures) {
                throw new FileNotFoundException("the bank's file");
            }
            Shop.book(connection, "import", slot);
        });

        Programs.await(() -> !shop.booked("import").isEmpty());
        System.out.println("rows of the first slot: "
                + Collections.frequency(shop.booked("import"), attempts.get(0).toString()));
        Shop.end();
    }
}
