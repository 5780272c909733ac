package io.mandate.election.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.LoggedLines;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** While the plan cannot be read or written, partitions stay with their owners, and the error is logged once. */
class UnusablePlanTest {
    private static final String PLAN = "orders/assignment/plan";

    private final VirtualWorkload orders = new VirtualWorkload();
    private final LoggedLines log = LoggedLines.of(PartitionMembership.class);

    @AfterEach
    void close() {
        log.close();
        orders.close();
    }

    private List<String> errors() {
        return Stream.concat(log.of("workload-unreadable").stream(), log.of("plan-too-long").stream())
                .toList();
    }

    private String plan() {
        return orders.store.entries(PLAN).stream().map(Entry::value).findFirst().orElseThrow();
    }

    @Test
    void whileThePlanIsUnreadableMembersKeepTheirPartitionsAndLogItOnce() {
        orders.join("a");
        orders.join("b");
        orders.awaitOwned("a", 6);
        orders.awaitOwned("b", 6);
        String readable = plan();
        orders.store.operatorWrites(PLAN, "mandate-plan-2\nsomething else");
        orders.join("c");
        orders.time.runFor(Duration.ofMinutes(5));
        assertThat(orders.owned("a")).isEqualTo(6);
        assertThat(orders.owned("b")).isEqualTo(6);
        assertThat(plan()).startsWith("mandate-plan-2");
        assertThat(errors())
                .hasSize(3)
                .allSatisfy(error ->
                        assertThat(error).contains("workload-unreadable", "not a plan in the format mandate-plan-1"));

        orders.store.operatorWrites(PLAN, readable);
        orders.awaitOwned("c", 4);
        orders.store.operatorWrites(PLAN, "mandate-plan-2\nsomething else");
        orders.time.runFor(Duration.ofMinutes(1));
        assertThat(errors()).as("logged again when it happens again").hasSize(6);
        orders.store.operatorWrites(PLAN, readable);
    }

    @Test
    @Tag("slow")
    void whileThePlanIsTooLongMembersKeepTheirPartitionsAndLogItOnce() {
        orders.join("a");
        orders.awaitOwned("a", 12);
        Random random = new Random(1);
        Entry registered = orders.store.entries("orders/members/a:").get(0);
        LeaseStore others = orders.store.client(new VirtualScheduler(orders.time, "others"));
        for (int i = 0; i < 700; i++) {
            String zone = name(random);
            others.compareAndSet(
                    "orders/members/" + name(random) + ":" + Long.toHexString(registered.leaseId()),
                    0,
                    registered.value().replace("\tzone=\t", "\tzone=" + zone + "\t"),
                    registered.leaseId());
        }
        orders.time.runFor(Duration.ofMinutes(1));
        assertThat(orders.owned("a")).isEqualTo(12);
        assertThat(errors()).singleElement().asString().contains("plan-too-long", "shorter names");

        orders.store.entries("orders/members/").stream()
                .map(Entry::key)
                .filter(key -> !key.startsWith("orders/members/a:"))
                .forEach(orders.store::operatorDeletes);
        orders.join("b");
        orders.awaitOwned("a", 6);
        orders.awaitOwned("b", 6);
    }

    /** A hundred characters that compress badly. */
    private static String name(Random random) {
        return random.ints(100, '0', 'z' + 1)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
