package io.mandate.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.server.auth.LoginThrottle.Attempt;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class LoginThrottleTest {
    private static final long SECOND = 1_000_000_000;

    private final LoginThrottle throttle = new LoginThrottle();

    private int guessesInAnHour(IntFunction<Attempt> attempts) {
        int guesses = 0;
        for (long now = 0; now < 3_600 * SECOND; now += SECOND / 10) {
            if (throttle.allows(attempts.apply(guesses), now)) {
                throttle.failed(attempts.apply(guesses++), now);
            }
        }
        return guesses;
    }

    @Test
    void oneUserIsGuessedOnceAMinuteFromAllAddressesTogether() {
        Attempt service = new Attempt("root", "service");
        throttle.succeeded(service);
        assertThat(guessesInAnHour(n -> new Attempt("root", "host" + n))).isEqualTo(69);
        assertThat(throttle.allows(new Attempt("root", "new"), 3_600 * SECOND)).isFalse();
        for (int typo = 0; typo < 5; typo++) {
            assertThat(throttle.allows(service, 3_600 * SECOND)).isTrue();
            throttle.failed(service, 3_600 * SECOND);
        }
        assertThat(throttle.allows(service, 3_600 * SECOND)).isFalse();
    }

    @Test
    void oneAddressGuessesOnceAMinuteForAllUsersTogetherUntilItHasPaused() {
        assertThat(guessesInAnHour(n -> new Attempt("user" + n, "host"))).isEqualTo(84);
        throttle.failed(new Attempt("typo", "host"), 5_000 * SECOND);
        assertThat(throttle.allows(new Attempt("typo", "host"), 5_000 * SECOND)).isTrue();
    }
}
