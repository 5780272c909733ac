package io.mandate.spring.integration;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.ElectionExtension;
import io.mandate.testkit.MandateStore;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.endpoint.EventDrivenConsumer;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Context;

@Tag("integration")
@Timeout(60)
@ExtendWith(ElectionExtension.class)
class LeaderInitiatorTest {
    @EnableIntegration
    static class Flow extends AbstractCandidate {
        private final BlockingQueue<Context> granted = new LinkedBlockingQueue<>();

        Flow() {
            super(null, "poller");
        }

        @Bean
        LeaderInitiator initiator(LeaseStore store) {
            return new LeaderInitiator(Election.on(store), this);
        }

        @Bean
        EventDrivenConsumer endpoint() {
            EventDrivenConsumer endpoint = new EventDrivenConsumer(new DirectChannel(), message -> {});
            endpoint.setAutoStartup(false);
            endpoint.setRole("poller");
            return endpoint;
        }

        @Override
        public void onGranted(Context context) throws InterruptedException {
            granted.add(context);
            new CountDownLatch(1).await();
        }

        @Override
        public void onRevoked(Context context) {}
    }

    private static ConfigurableApplicationContext start(MandateStore store) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.registerBean(LeaseStore.class, store::connect);
        context.register(Flow.class);
        context.refresh();
        return context;
    }

    private static boolean consumes(ApplicationContext instance) {
        return instance.getBean("endpoint", Lifecycle.class).isRunning();
    }

    @Test
    void aCandidateThatSwallowsItsInterruptionIsRevokedAndLeadsAgain(MandateStore store) throws Exception {
        BlockingQueue<Context> granted = new LinkedBlockingQueue<>();
        BlockingQueue<Context> revoked = new LinkedBlockingQueue<>();
        LeaderInitiator initiator =
                new LeaderInitiator(Election.on(store.connect()), new AbstractCandidate("one", "poller") {
                    @Override
                    public void onGranted(Context context) {
                        granted.add(context);
                        try {
                            new CountDownLatch(1).await();
                        } catch (InterruptedException swallowed) {
                            // As applications do.
                        }
                    }

                    @Override
                    public void onRevoked(Context context) {
                        revoked.add(context);
                    }
                });
        initiator.setApplicationEventPublisher(event -> {});
        initiator.start();
        TermContext first = (TermContext) granted.take();

        assertThatThrownBy(() -> new Fence("poller", Long.MAX_VALUE).admit("file", first.term()))
                .isInstanceOf(StaleTokenException.class);

        assertThat(revoked.take()).isSameAs(first);
        assertThat(granted.take().isLeader()).isTrue();
        initiator.stop();
    }

    @Test
    void theEndpointsOfARoleRunOnItsLeaderOnly(MandateStore store) throws Exception {
        try (ConfigurableApplicationContext one = start(store)) {
            Context first = one.getBean(Flow.class).granted.take();
            try (ConfigurableApplicationContext two = start(store)) {
                assertThat(List.of(consumes(one), consumes(two))).containsExactly(true, false);
                eventually(
                        "both campaign",
                        () -> store.operator()
                                        .list("poller/", 2)
                                        .toCompletableFuture()
                                        .join()
                                        .size()
                                == 2);

                first.yield();

                assertThat(two.getBean(Flow.class).granted.take().isLeader()).isTrue();
                assertThat(List.of(first.isLeader(), consumes(one), consumes(two)))
                        .containsExactly(false, false, true);
            }
            eventually("the first consumes again", () -> consumes(one));
        }
    }
}
