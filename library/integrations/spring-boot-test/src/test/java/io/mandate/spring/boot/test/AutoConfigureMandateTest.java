package io.mandate.spring.boot.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.spring.boot.CurrentTerm;
import io.mandate.spring.boot.LeaderOnly;
import io.mandate.spring.boot.NotLeaderException;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;

@Tag("integration")
@AutoConfigureMandate
@SpringBootTest(
        classes = AutoConfigureMandateTest.Work.class,
        properties = {"spring.application.name=shop", "mandate.store.url=etcd://production:2379"})
class AutoConfigureMandateTest {
    @Configuration(proxyBeanMethods = false)
    static class Work {
        @LeaderOnly
        public long token() {
            return CurrentTerm.get().token();
        }
    }

    /** Twice, because the first leaves the application paused. */
    @RepeatedTest(2)
    void aPausedLeaderIsRefusedByAGuard(@Autowired TestLeadership leadership, @Autowired Work work) {
        Term old = leadership.awaitLeading();
        assertThat(work.token()).isEqualTo(old.token());

        Fence fence = Fence.NONE.admit("invoices", leadership.pauseLeader());

        assertThatThrownBy(() -> fence.admit("invoices", old)).isInstanceOf(StaleTokenException.class);
    }

    @Test
    void theApplicationFollowsUntilTheTestResumes(@Autowired TestLeadership leadership, @Autowired Work work) {
        Term other = leadership.handOver();
        assertThatThrownBy(work::token).isInstanceOf(NotLeaderException.class);

        leadership.resume();

        assertThat(leadership.awaitLeading().token()).isGreaterThan(other.token());
    }
}
