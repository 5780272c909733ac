package io.mandate.verify.history;

import io.mandate.verify.history.ClientOperation.Outcome;
import io.mandate.verify.history.RegisterOperation.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes a history as Jepsen records one, in the forms that three checkers read:
 *
 * <ul>
 *   <li>Knossos reads {@code key-N.edn}, with the model {@code cas-register}.
 *   <li>Porcupine reads {@code key-N.log}, with {@code parseJepsenLog} and {@code etcdModel} of its tests.
 *   <li>Elle reads {@code transactions.edn}, as {@code rw-register}.
 * </ul>
 *
 * <p>Like Lincheck, they get no unanswered write that nobody saw. For Knossos and Elle a refused compare-and-swap is a
 * read, so they do not notice one that should have succeeded.
 */
final class JepsenExport {
    /** Knossos accepts any read of nil, and Porcupine cannot compare with it. So there an absent key is 0. */
    private static final RegisterOperation FIRST_WRITE =
            new RegisterOperation(Kind.WRITE, 0, 0, Outcome.APPLIED, 0, Long.MIN_VALUE, Long.MIN_VALUE);

    /** A call or a return. Each operation has a process of its own, as in Jepsen after an unknown outcome. */
    private record Event(int process, int key, RegisterOperation operation, boolean returns) {
        long nanos() {
            return returns ? operation.returnNanos() : operation.callNanos();
        }

        String type() {
            if (!returns) {
                return ":invoke";
            }
            return switch (operation.outcome()) {
                case APPLIED -> ":ok";
                case REFUSED -> ":fail";
                case UNKNOWN -> ":info";
            };
        }

        String function() {
            return ":" + operation.kind().name().toLowerCase(Locale.ROOT);
        }

        /** Porcupine's reader would skip a line with a negative number. */
        String value() {
            return switch (operation.kind()) {
                case READ -> returns ? Long.toString(operation.seen()) : "nil";
                case WRITE -> Long.toString(operation.value());
                case CAS -> "[" + (operation.expected() & Long.MAX_VALUE) + " " + operation.value() + "]";
            };
        }

        /** For checkers that ignore what has failed: a refused compare-and-swap has read the key. */
        Event refusalAsRead() {
            return operation.sees() ? new Event(process, key, operation.asRead(), returns) : this;
        }
    }

    private JepsenExport() {}

    /** Returns the number of keys. */
    static int write(History history, Path directory) throws IOException {
        Files.createDirectories(directory);
        var registers = RegisterOperation.byKey(history.operations());
        for (var register : registers.entrySet()) {
            List<RegisterOperation> operations = new ArrayList<>(withoutUnseenWrites(register.getValue()));
            operations.add(0, FIRST_WRITE);
            List<Event> events = events(Map.of(register.getKey(), operations));
            String name = "key-" + register.getKey();
            Files.writeString(directory.resolve(name + ".edn"), edn(events, JepsenExport::knossos));
            Files.write(
                    directory.resolve(name + ".log"),
                    events.stream().map(JepsenExport::porcupine).toList());
        }
        Files.writeString(directory.resolve("transactions.edn"), edn(events(registers), JepsenExport::elle));
        return registers.size();
    }

    /**
     * Leaves out each write that has no answer and whose value no answer shows. Such a write overlaps all that follows,
     * so each one doubles the search of Porcupine and Knossos.
     *
     * <p>That keeps the verdict. If the rest has a valid order, then so has the whole: the write never returned, so it
     * may stand last. If the whole has a valid order, no read and no refused compare-and-swap stands between the write
     * and the next one, because its answer would show the value. No compare-and-swap has replaced the value either:
     * values are unique, and clients expect only values that an answer has shown. So the order stays valid without it.
     *
     * <p>Porcupine is not told which value a refused compare-and-swap has found. It could explain a wrong refusal with
     * an unseen write, and no longer can.
     */
    private static List<RegisterOperation> withoutUnseenWrites(List<RegisterOperation> operations) {
        Set<Long> seen = operations.stream()
                .filter(RegisterOperation::sees)
                .map(RegisterOperation::seen)
                .collect(Collectors.toSet());
        return operations.stream()
                .filter(operation -> operation.outcome() != Outcome.UNKNOWN || seen.contains(operation.value()))
                .toList();
    }

    private static List<Event> events(Map<Integer, List<RegisterOperation>> registers) {
        List<Event> events = new ArrayList<>();
        registers.forEach((key, operations) -> operations.forEach(operation -> {
            int process = events.size() / 2;
            events.add(new Event(process, key, operation, false));
            events.add(new Event(process, key, operation, true));
        }));
        // Operations that touch in time overlap.
        events.sort(Comparator.comparingLong(Event::nanos).thenComparing(Event::returns));
        return events;
    }

    private static String edn(List<Event> events, Function<Event, String> rest) {
        return events.stream()
                .map(Event::refusalAsRead)
                .map(event -> "{:process " + event.process() + ", :type " + event.type() + rest.apply(event) + "}")
                .collect(Collectors.joining("\n ", "[", "]\n"));
    }

    private static String knossos(Event event) {
        return ", :f " + event.function() + ", :value " + event.value();
    }

    private static String porcupine(Event event) {
        return "INFO  jepsen.util - " + event.process() + " " + event.type() + " " + event.function() + " "
                + event.value();
    }

    /** A compare-and-swap reads and then writes. */
    private static String elle(Event event) {
        RegisterOperation operation = event.operation();
        List<String> steps = new ArrayList<>();
        if (operation.kind() != Kind.WRITE) {
            long found = operation.sees() ? operation.seen() : operation.expected();
            boolean isKnown = event.returns() && operation.outcome() == Outcome.APPLIED;
            steps.add(
                    "[:r " + event.key() + " " + (isKnown && found != RegisterOperation.ABSENT ? found : "nil") + "]");
        }
        if (operation.kind() != Kind.READ) {
            steps.add("[:w " + event.key() + " " + operation.value() + "]");
        }
        return ", :f :txn, :value [" + String.join(" ", steps) + "]";
    }
}
