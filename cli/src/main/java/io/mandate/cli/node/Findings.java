package io.mandate.cli.node;

import io.mandate.cli.exit.SettingException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What is wrong with a configuration, and what of it has no effect, so that a user learns all of it in one start. */
final class Findings {
    private final Set<String> faults = new LinkedHashSet<>();
    private final Set<Ignored> ignored = new LinkedHashSet<>();

    /** @param suspicious whether it is likely a mistake */
    record Ignored(String origin, String cause, boolean suspicious) {}

    void fault(String message) {
        faults.add(message);
    }

    void ignored(String origin, String cause, boolean suspicious) {
        ignored.add(new Ignored(origin, cause, suspicious));
    }

    /** Notes that another value is used in place of one with which etcd starts, and returns it. */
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

    /** The result of a step; null if it has found a fault, which is kept. */
    <T> @Nullable T attempt(Supplier<@Nullable T> step) {
        try {
            return step.get();
        } catch (SettingException | IllegalArgumentException wrong) {
            fault(String.valueOf(wrong.getMessage()));
            return null;
        }
    }

    /** As {@link #attempt}, with a result by which the next steps can go on after a fault. */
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
