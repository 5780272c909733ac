package io.mandate.verify.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Writes each key's operations as Jepsen records those of a {@code cas-register}, in EDN. */
final class JepsenExport {
    private record Line(long nanos, boolean returns, String text) {}

    private JepsenExport() {}

    /** Returns the number of files. */
    static int write(History history, Path directory) throws IOException {
        Files.createDirectories(directory);
        var registers = RegisterOperation.byKey(history.operations());
        for (var register : registers.entrySet()) {
            Files.writeString(directory.resolve("key-" + register.getKey() + ".edn"), edn(register.getValue()));
        }
        return registers.size();
    }

    /** Each operation has a process of its own, as Jepsen gives one to each that follows an unknown outcome. */
    static String edn(List<RegisterOperation> operations) {
        List<Line> lines = new ArrayList<>();
        for (int process = 0; process < operations.size(); process++) {
            RegisterOperation operation = operations.get(process);
            String type = switch (operation.outcome()) {
                case APPLIED -> "ok";
                case REFUSED -> "fail";
                case UNKNOWN -> "info";
            };
            lines.add(new Line(operation.callNanos(), false, map(process, "invoke", operation, false)));
            lines.add(new Line(operation.returnNanos(), true, map(process, type, operation, true)));
        }
        // Operations that touch in time overlap.
        lines.sort(Comparator.comparingLong(Line::nanos).thenComparing(Line::returns));
        return lines.stream().map(Line::text).collect(Collectors.joining("\n ", "[", "]\n"));
    }

    private static String map(int process, String type, RegisterOperation operation, boolean returns) {
        String value = switch (operation.kind()) {
            case READ -> returns ? value(operation.seen()) : "nil";
            case WRITE -> Long.toString(operation.value());
            case CAS -> "[" + value(operation.expected()) + " " + operation.value() + "]";
        };
        return "{:process " + process + ", :type :" + type + ", :f :"
                + operation.kind().name().toLowerCase(Locale.ROOT) + ", :value " + value + "}";
    }

    private static String value(long value) {
        return value == RegisterOperation.ABSENT ? "nil" : Long.toString(value);
    }
}
