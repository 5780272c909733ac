package io.mandate.store.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.StoreException;
import io.mandate.store.support.RenewedCredential.Issued;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** In virtual time. The source numbers its credentials. */
class RenewedCredentialTest {
    private final Queue<Runnable> delayed = new ArrayDeque<>();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private Duration life = Duration.ofMinutes(60);
    private boolean slow;
    private boolean broken;
    private int asked;

    private final RenewedCredential<Integer> credential =
            new RenewedCredential<>("the token", this::issue, () -> now, task -> {
                if (slow) {
                    delayed.add(task);
                } else {
                    task.run();
                }
            });

    private Issued<Integer> issue() {
        asked++;
        if (broken) {
            throw new IllegalStateException("log in");
        }
        return new Issued<>(asked, now.plus(life), Duration.ofHours(2));
    }

    private int afterMinutes(long minutes) {
        now = now.plus(Duration.ofMinutes(minutes));
        return credential.get();
    }

    @Test
    void theSourceIsAskedAfterHalfOfTheLifeAndNoRequestWaitsForIt() {
        assertThat(credential.get()).isEqualTo(1);
        slow = true;
        assertThat(afterMinutes(29)).isEqualTo(1);
        assertThat(credential.isFetching()).isFalse();

        assertThat(afterMinutes(1)).isEqualTo(1);
        assertThat(afterMinutes(1)).isEqualTo(1);
        assertThat(credential.isFetching()).isTrue();
        assertThat(delayed).hasSize(1);

        delayed.remove().run();
        assertThat(credential.get()).isEqualTo(2);
    }

    @Test
    void aCredentialThatHasEndedIsNotUsed() {
        credential.get();

        assertThat(afterMinutes(60)).isEqualTo(2);
    }

    @Test
    void aFailureOfTheSourceIsSeenOnlyWhenTheCredentialHasEnded() {
        credential.get();
        broken = true;

        assertThat(afterMinutes(30)).isEqualTo(1);
        assertThat(afterMinutes(0)).isEqualTo(1);
        assertThat(afterMinutes(1)).isEqualTo(1);
        assertThat(asked).isEqualTo(3);
        assertThatThrownBy(() -> afterMinutes(29))
                .isInstanceOf(StoreException.class)
                .hasMessage("the source of the token has failed: log in");
        broken = false;
        assertThat(credential.get()).isEqualTo(5);
    }

    @Test
    void requestsThatWereRefusedTogetherShareOneSuccessor() {
        int refused = credential.get();

        assertThat(credential.instead(refused)).isEqualTo(2);
        assertThat(credential.instead(refused)).isEqualTo(2);
    }

    @Test
    void aServerThatRefusesEverythingDoesNotFloodTheSource() {
        for (int request = 0; request < 100; request++) {
            credential.instead(credential.get());
        }
        assertThat(asked).isEqualTo(4);

        now = now.plusSeconds(1);
        assertThat(credential.instead(4)).isEqualTo(5);
    }

    @Test
    void aCredentialThatSeemsToHaveEndedWhenItArrivesIsLeftToTheServer() {
        life = Duration.ofHours(-1);

        assertThat(credential.get()).isEqualTo(1);
        assertThat(credential.get()).isEqualTo(1);
        afterMinutes(1);
        assertThat(credential.get()).isEqualTo(2);
    }

    @Test
    void aClockThatIsSetBackDoesNotProlongACredential() {
        credential.get();

        afterMinutes(-600);
        assertThat(credential.get()).isEqualTo(2);
    }
}
