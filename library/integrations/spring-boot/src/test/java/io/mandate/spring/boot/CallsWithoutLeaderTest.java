package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mandate.election.Election;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.testkit.PausableStore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;

/** A leader-only call returns without its work only if another instance leads. */
@Tag("integration")
@Timeout(120)
class CallsWithoutLeaderTest {
    @AutoClose
    private final Instances instances = new Instances();

    static class Orders {
        @Autowired
        AtomicInteger shipped;

        @LeaderOnly
        void ship() {
            shipped.incrementAndGet();
        }
    }

    @Test
    void theOnlyInstanceWaitsForItsNextTerm() {
        ApplicationContext only = instances.start("", AtomicInteger.class, Orders.class);
        Election election =
                only.getBean(ApplicationCandidates.class).in("").election().orElseThrow();

        for (int call = 0; call < 50; call++) {
            only.getBean(Orders.class).ship();
            var _ = election.resign();
        }

        assertThat(only.getBean(AtomicInteger.class)).hasValue(50);
    }

    @Test
    void aFollowerDoesNotRelyForLongOnALeaderThatItHasSeen() {
        instances.leader("", AtomicInteger.class, Orders.class);
        ApplicationContext follower = instances.start("", AtomicInteger.class, Orders.class);
        follower.getBean(Orders.class).ship();
        follower.getBean(PausableStore.class).pause();

        eventually(
                "a call throws",
                () -> catchThrowable(follower.getBean(Orders.class)::ship) instanceof NotLeaderException);
        follower.getBean(PausableStore.class).resume();
    }

    @Test
    void aCallThrowsIfNobodyLeadsAfterItsWait() {
        ApplicationContext only = instances.leader("mandate.ttl=1s", AtomicInteger.class, Orders.class);
        only.getBean(PausableStore.class).pause();
        eventually("the term is lost", () -> Instances.Journal.of(only).size() > 1);

        assertThatThrownBy(only.getBean(Orders.class)::ship).isInstanceOf(NotLeaderException.class);
        only.getBean(PausableStore.class).resume();
    }
}
