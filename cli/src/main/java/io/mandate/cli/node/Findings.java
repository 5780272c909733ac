package io.mandate.cli.node;

import io.mandate.cli.exit.SettingException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Collects the errors (faults) of a configuration and its ignored settings, so that a user learns of all of them in one
 * start.
 */
final class Findings {
    private final Set<String> faults = new LinkedHashSet<>();
    private final Set<Ignored> ignored = new LinkedHashSet<>();

    /**
     * A setting that has no effect.
     *
     * @param suspicious whether the setting is likely a mistake
     */
    record Ignored(String origin, String cause, boolean suspicious) {}

    void fault(String message) {
        faults.add(message);
    }

    void ignored(String origin, String cause, boolean suspicious) {
        ignored.add(new Ignored(origin, cause, suspicious));
    }

    /** Notes that the node replaces a value which etcd would accept, and returns the replacement {@code used}. */
    <T> T replaced(String flag, Object given, T used, String cause) {
        ignored(flag + " " + given, cause + ", so " + used + " is used", false);
        return used;
    }

    boolean hasFault() {
        return !faults.isEmpty();
    }

    int faultCount() {
        return faults.size();
    }

    List<String> faults() {
        return List.copyOf(faults);
    }

    List<Ignored> ignored() {
        return List.copyOf(ignored);
    }

    /** Runs a step and returns its result. If the step refuses a setting, records the fault and returns null. */
    <T> @Nullable T attempt(Supplier<@Nullable T> step) {
        try {
            return step.get();
        } catch (SettingException | IllegalArgumentException wrong) {
            fault(String.valueOf(wrong.getMessage()));
            return null;
        }
    }

    /**
     * As {@link #attempt}, but returns the substitute instead of null, so that later checks can go on after a fault.
     */
    <T> T attemptOr(T substitute, Supplier<T> step) {
        return Objects.requireNonNullElse(attempt(step), substitute);
    }

    /** Throws one exception with all faults, if there are any. */
    void requireNoFault(UnaryOperator<String> wording) {
        if (!faults.isEmpty()) {
            throw new SettingException((faults.size() > 1 ? faults.size() + " settings are wrong: " : "")
                    + String.join("\n", faults.stream().map(wording).toList()));
        }
    }
}
