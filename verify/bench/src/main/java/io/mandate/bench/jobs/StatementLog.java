package io.mandate.bench.jobs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Counts the statements in PostgreSQL's log by their database, except those that begin or end a transaction. */
final class StatementLog {
    /** The prefix of a line is the database. An empty statement is a pool's test of a connection. */
    private static final Pattern STATEMENT =
            Pattern.compile("(?m)^(\\w+):LOG: +(?:statement|execute [^:]*): (?!BEGIN|COMMIT|ROLLBACK$|$)");

    private final Path file;
    private final Map<String, Long> counts = new HashMap<>();
    private long position;

    StatementLog(Path file) {
        this.file = file;
    }

    /** Returns how many a database has got so far. */
    long of(String database) throws IOException {
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
            byte[] added = new byte[Math.toIntExact(log.length() - position)];
            log.seek(position);
            log.readFully(added);
            String text = new String(added, StandardCharsets.ISO_8859_1);
            String wholeLines = text.substring(0, text.lastIndexOf('\n') + 1);
            position += wholeLines.length();
            STATEMENT.matcher(wholeLines).results().forEach(line -> counts.merge(line.group(1), 1L, Long::sum));
        }
        return counts.getOrDefault(database, 0L);
    }
}
