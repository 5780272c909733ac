package io.mandate.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;

/** Callbacks and events see the same as with Spring Integration's own initiator, through a yield and a stop. */
@Timeout(60)
class LikeSpringsInitiatorTest {
    private static final class Witness extends AbstractCandidate implements ApplicationEventPublisher {
        private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        private final BlockingQueue<Context> granted = new LinkedBlockingQueue<>();

        Witness() {
            super("one", "poller");
        }

        @Override
        public void onGranted(Context context) {
            granted.add(context);
            see("onGranted", context);
        }

        @Override
        public void onRevoked(Context context) {
            see("onRevoked", context);
        }

        @Override
        public void publishEvent(Object event) {
            see(event.getClass().getSimpleName(), ((AbstractLeaderEvent) event).getContext());
        }

        private void see(String what, Context context) {
            seen.add(what + " " + context.getRole() + " " + context.isLeader());
        }

        /** Returns the callback and the event of a change, in either order. */
        private List<String> change() throws InterruptedException {
            return List.of(seen.take(), seen.take()).stream().sorted().toList();
        }

        List<List<String>> story(SmartLifecycle initiator) throws InterruptedException {
            List<List<String>> changes = new ArrayList<>();
            initiator.start();
            changes.add(change());
            granted.take().yield();
            changes.add(change());
            changes.add(change());
            initiator.stop();
            changes.add(change());
            return changes;
        }
    }

    @Test
    void aRevokedContextIsNoLeader() throws InterruptedException {
        Witness ofTheirs = new Witness();
        LockRegistryLeaderInitiator theirs = new LockRegistryLeaderInitiator(new DefaultLockRegistry(), ofTheirs);
        theirs.setApplicationEventPublisher(ofTheirs);
        Witness ofOurs = new Witness();
        try (InMemoryStore store = SimulatedStore.inMemory()) {
            LeaderInitiator ours = new LeaderInitiator(Election.on(store.connect()), ofOurs);
            ours.setApplicationEventPublisher(ofOurs);

            assertThat(ofOurs.story(ours))
                    .isEqualTo(ofTheirs.story(theirs))
                    .contains(List.of("OnRevokedEvent poller false", "onRevoked poller false"));
        }
    }
}
