package io.mandate.election.internal.jdbc.sql;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Helpers for building and running PostgreSQL {@code DO} blocks. The blocks are also printed as migration scripts, so
 * values are embedded as escaped literals instead of bind parameters.
 */
public final class PlPgSql {
    /** The longest name that PostgreSQL keeps. It truncates a longer name, which could then name another table. */
    private static final int NAME_BYTES_MAX = 63;

    private PlPgSql() {}

    /** Runs a block, and returns the warnings that it has raised. */
    public static List<SQLWarning> run(Connection connection, String block) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.execute(block);
            List<SQLWarning> warnings = new ArrayList<>();
            for (SQLWarning next = statement.getWarnings(); next != null; next = next.getNextWarning()) {
                warnings.add(next);
            }
            return warnings;
        }
    }

    /** Returns the name, or throws an {@link IllegalArgumentException} if PostgreSQL would cut it short. */
    public static SqlName requireShort(SqlName name) {
        int bytes = name.text().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > NAME_BYTES_MAX) {
            throw new IllegalArgumentException("the name " + name + " has " + bytes + " bytes, and PostgreSQL keeps "
                    + NAME_BYTES_MAX + ": take the name from the database's catalogue");
        }
        return name;
    }

    /**
     * Returns the quoted names that a qualified name may stand for. Each part is tried as it is written, and then in
     * lower case as PostgreSQL folds it.
     */
    public static List<String> spellings(List<SqlName> path) {
        SqlName first = path.get(0);
        StringBuilder folded = new StringBuilder();
        first.text().chars().forEach(c -> folded.append((char) (c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c)));
        List<String> rests = path.size() == 1
                ? List.of("")
                : spellings(path.subList(1, path.size())).stream()
                        .map(rest -> "." + rest)
                        .toList();
        return List.of(first.text(), first.quoted() ? first.text() : folded.toString()).stream()
                .distinct()
                .flatMap(text -> rests.stream().map(rest -> new SqlName(text, true) + rest))
                .toList();
    }

    /** Returns the PL/pgSQL declaration of a {@code text[]} variable with these values. */
    public static String array(String variable, List<String> texts) {
        return texts.stream()
                .map(PlPgSql::literal)
                .collect(Collectors.joining(", ", "  " + variable + " text[] := ARRAY[", "]::text[];\n"));
    }

    /**
     * Returns a text as a string literal. It escapes everything that could mean something to the server, a driver, psql
     * or a migration tool: quotes, dollar quotes, placeholders, comments, and characters that depend on a file's
     * encoding.
     */
    private static String literal(String text) {
        StringBuilder escaped = new StringBuilder("E'");
        int before = 0;
        for (int c : text.codePoints().toArray()) {
            boolean plain = c < 128 && (Character.isLetterOrDigit(c) || " _.\"".indexOf(c) >= 0);
            if (plain || ((c == '-' || c == '/') && c != before)) {
                escaped.append((char) c);
            } else {
                escaped.append(String.format(Locale.ROOT, c > 0xFFFF ? "\\U%08X" : "\\u%04X", c));
            }
            before = c;
        }
        return escaped.append('\'').toString();
    }
}
