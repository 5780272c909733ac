package io.mandate.verify.history;

import io.mandate.verify.history.ClientOperation.Outcome;
import io.mandate.verify.history.ClientOperation.Read;
import io.mandate.verify.history.ClientOperation.Write;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * A {@link History} as text.
 *
 * <pre>
 * mandate-history 1
 * first REVISION
 * put CALL RETURN KEY VALUE applied REVISION
 * put CALL RETURN KEY VALUE unknown
 * cas CALL RETURN KEY VALUE EXPECTED applied REVISION
 * cas CALL RETURN KEY VALUE EXPECTED refused REVISION STATE
 * cas CALL RETURN KEY VALUE EXPECTED unknown
 * read CALL RETURN KEY REVISION STATE
 * event KEY STATE
 * end
 * </pre>
 *
 * <ul>
 *   <li>{@code first} names the revision of the first write. Operations follow in any order, and events in the order of
 *       the watch.
 *   <li>CALL and RETURN are nanoseconds on one monotonic clock. Keys and values are numbers, and no value is written
 *       twice.
 *   <li>REVISION is the revision in the answer's header. An {@code unknown} write may take effect at any later time.
 *   <li>EXPECTED is a modification revision. STATE is the value, the modification revision, the create revision and the
 *       version. All are 0 for an absent key.
 * </ul>
 */
public final class HistoryFile {
    private static final String FORMAT = "mandate-history 1";
    private static final long FILE_BYTES_MAX = 1L << 30;
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private HistoryFile() {}

    /** Times in the file count from the first call. */
    public static void write(History history, Path file) throws IOException {
        List<ClientOperation> operations = new ArrayList<>(history.operations());
        operations.sort(Comparator.comparingLong(ClientOperation::callNanos));
        try (Writer out = Files.newBufferedWriter(file)) {
            out.write(FORMAT + "\nfirst " + history.firstRevision() + "\n");
            for (ClientOperation operation : operations) {
                out.write(line(operation, operations.getFirst().callNanos()) + "\n");
            }
            for (LogEntry entry : history.log()) {
                out.write("event " + entry.key() + " " + words(entry.state()) + "\n");
            }
            out.write("end\n");
        }
    }

    private static String line(ClientOperation operation, long startNanos) {
        String common = (operation.callNanos() - startNanos) + " " + (operation.returnNanos() - startNanos) + " "
                + operation.key();
        if (operation instanceof Read read) {
            return "read " + common + " " + read.revision() + " " + words(read.seen());
        }
        Write write = (Write) operation;
        String request = write.expectedModRevision() == Write.UNCONDITIONAL
                ? "put " + common + " " + write.value()
                : "cas " + common + " " + write.value() + " " + write.expectedModRevision();
        return request
                + switch (write.outcome()) {
                    case APPLIED -> " applied " + write.revision();
                    case REFUSED -> " refused " + write.revision() + " " + words(write.seen());
                    case UNKNOWN -> " unknown";
                };
    }

    private static String words(KeyVersion state) {
        return state.value() + " " + state.modRevision() + " " + state.createRevision() + " " + state.version();
    }

    /** Fails with the file and the line if the text is no whole history. */
    public static History read(Path file) throws IOException {
        if (Files.size(file) > FILE_BYTES_MAX) {
            throw new IOException(file + " has more than " + FILE_BYTES_MAX + " bytes: record a shorter run");
        }
        Parser parser = new Parser();
        int number = 0;
        // Bytes that are no UTF-8 become characters that no word has, and so are refused with their line.
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                number++;
                String text = (line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line).strip();
                if (!text.isEmpty() && !text.startsWith("#")) {
                    parser.parse(new Words(text));
                }
            }
        } catch (IllegalArgumentException wrong) {
            throw new IOException(file + ", line " + number + ": " + wrong.getMessage(), wrong);
        }
        if (parser.part != Part.NOTHING) {
            throw new IOException(file + " stops before its line 'end': it is incomplete, so copy it again");
        }
        return new History(parser.firstRevision, parser.log, parser.operations);
    }

    /** What the next line must be. */
    private enum Part {
        FORMAT,
        FIRST,
        BODY,
        NOTHING
    }

    private static final class Parser {
        private final List<LogEntry> log = new ArrayList<>();
        private final List<ClientOperation> operations = new ArrayList<>();
        private Part part = Part.FORMAT;
        private long firstRevision;

        void parse(Words words) {
            switch (part) {
                case FORMAT -> {
                    words.oneOf("mandate-history");
                    words.oneOf("1");
                    part = Part.FIRST;
                }
                case FIRST -> {
                    words.oneOf("first");
                    firstRevision = words.number("the first revision", 1, Long.MAX_VALUE);
                    part = Part.BODY;
                }
                case BODY -> parseBody(words);
                case NOTHING -> throw new IllegalArgumentException("nothing may follow the line 'end'");
            }
            words.requireEnd();
        }

        private void parseBody(Words words) {
            String kind = words.oneOf("put", "cas", "read", "event", "end");
            switch (kind) {
                case "end" -> part = Part.NOTHING;
                case "event" -> log.add(new LogEntry(key(words), state(words)));
                default -> operations.add(operation(kind, words));
            }
        }

        private static ClientOperation operation(String kind, Words words) {
            long call = words.number("the time of the call");
            long returned = words.number("the time of the return", call, Long.MAX_VALUE);
            int key = key(words);
            if (kind.equals("read")) {
                return new Read(key, words.number("the revision of the read"), state(words), call, returned);
            }
            long value = words.number("the written value", 1, Long.MAX_VALUE);
            boolean compares = kind.equals("cas");
            long expected = compares ? words.number("the expected revision") : Write.UNCONDITIONAL;
            String word = compares ? words.oneOf("applied", "refused", "unknown") : words.oneOf("applied", "unknown");
            Outcome outcome = Outcome.valueOf(word.toUpperCase(Locale.ROOT));
            long revision = outcome == Outcome.UNKNOWN ? 0 : words.number("the revision of the answer");
            KeyVersion seen = outcome == Outcome.REFUSED ? state(words) : KeyVersion.ABSENT;
            return new Write(key, value, expected, outcome, revision, seen, call, returned);
        }

        private static int key(Words words) {
            return (int) words.number("the key", 0, Integer.MAX_VALUE);
        }

        private static KeyVersion state(Words words) {
            return new KeyVersion(
                    words.number("the value"),
                    words.number("the modification revision"),
                    words.number("the create revision"),
                    words.number("the version"));
        }
    }
}
