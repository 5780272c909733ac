package io.mandate.election.internal.loan;

import io.mandate.election.internal.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Classifies an SQL statement by its keywords: whether it ends the transaction, is DDL, or only reads. This is a
 * heuristic and not a parser. It catches a COMMIT at the start of a text, but cannot see what a procedure does.
 * {@link #of}, which checks guarded work, does not classify further statements in the same text.
 *
 * @param name the statement's first word
 */
public record SqlText(Effect effect, String name) {
    enum Effect {
        /** None on the transaction. */
        NONE,
        ENDS_TRANSACTION,
        /** A definition, which commits on some databases. */
        DEFINES,
        UNKNOWN
    }

    /**
     * A word or another character, after white space, comments and empty statements. Possessive, so that a long text is
     * read once.
     */
    private static final Pattern WORD =
            Pattern.compile("(?s)(?:[\\s;(]++|--[^\\n]*+|/\\*.*?\\*/)*+([\\p{L}_][\\p{L}\\w$]*+|.)");

    /** What follows the name of a package, a procedure or a variable, and no keyword of a transaction. */
    private static final Pattern AFTER_NAME = Pattern.compile("\\s*+[.(:]");

    private static final Set<String> HARMLESS = Set.of(
            "SELECT",
            "INSERT",
            "UPDATE",
            "DELETE",
            "MERGE",
            "UPSERT",
            "REPLACE",
            "VALUES",
            "WITH",
            "SHOW",
            "SAVEPOINT",
            "RELEASE");
    private static final Set<String> DEFINITIONS =
            Set.of("CREATE", "ALTER", "DROP", "TRUNCATE", "RENAME", "GRANT", "REVOKE", "COMMENT");
    private static final Set<String> TEMPORARY = Set.of("TEMPORARY", "TEMP", "LOCAL", "GLOBAL", "PRIVATE");

    /** What follows BEGIN where it begins a transaction, and not a block of statements. */
    private static final Set<String> OF_TRANSACTION =
            Set.of("", "TRANSACTION", "TRAN", "WORK", "ISOLATION", "READ", "NOT", "DEFERRED", "IMMEDIATE", "EXCLUSIVE");

    /** Statements that commit implicitly there, although they define nothing. */
    private static final Set<String> COMMITTING_ON_MYSQL =
            Set.of("OPTIMIZE", "CHECK", "REPAIR", "LOCK", "FLUSH", "CACHE", "RESET");

    private static final int SHOWN_CHARS_MAX = 80;

    /** The first words of statements that change no data. */
    private static final Set<String> READS = Set.of(
            "",
            "SELECT",
            "WITH",
            "VALUES",
            "TABLE",
            "SHOW",
            "EXPLAIN",
            "DESCRIBE",
            "SET",
            "SAVEPOINT",
            "RELEASE",
            "KILL");

    /** Literals, quoted names, and comments that no database executes. */
    private static final Pattern QUOTED =
            Pattern.compile("(?s)'[^']*+'|\"[^\"]*+\"|`[^`]*+`|--[^\\n]*+|/\\*(?!M?!).*?\\*/");

    /** There, a backslash escapes a quote, and # begins a comment. */
    private static final Pattern QUOTED_ON_MYSQL =
            Pattern.compile("(?s)'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|#[^\\n]*+|" + QUOTED);

    /** A write within a query, as in a common table expression. FOR UPDATE and the function INSERT are none. */
    private static final Pattern WRITING = Pattern.compile(
            "(?i)\\b(?:INSERT|MERGE)\\s++INTO\\b|\\bDELETE\\s++FROM\\b|[()]\\s*+(?:UPDATE|DELETE)\\s|/\\*M?!");

    private static final Pattern OF_BATCH = Pattern.compile("(?i)(?<![a-z_])(?:COMMIT|ROLLBACK|EXEC|EXECUTE)\\b");

    /** Whether a text of SQL Server, whose statements need no semicolon between them, may end the transaction. */
    static boolean mayEndBatch(String sql) {
        return OF_BATCH.matcher(sql).find();
    }

    /** Whether a text changes no data, as far as its words tell. A function that a query calls can still write. */
    public static boolean onlyReads(String sql, Connection connection) throws SQLException {
        return codeOnlyReads(codeOf(sql, connection));
    }

    /** As {@link #onlyReads(String, Connection)}, with the literals and comments of standard SQL. */
    public static boolean onlyReads(String sql) {
        return codeOnlyReads(QUOTED.matcher(sql).replaceAll(" "));
    }

    private static String codeOf(String sql, Connection connection) throws SQLException {
        boolean differs = (sql.contains("#") || sql.contains("\\")) && Dialect.of(connection) == Dialect.MYSQL;
        return (differs ? QUOTED_ON_MYSQL : QUOTED).matcher(sql).replaceAll(" ");
    }

    private static boolean codeOnlyReads(String code) {
        return !WRITING.matcher(code).find()
                && Stream.of(code.split(";")).allMatch(each -> READS.contains(new Words(each).next()));
    }

    /** Returns the beginning of a text for a message, up to its first string literal, which may be private. */
    public static String beginning(String sql) {
        String line = sql.strip().replaceAll("\\s+", " ");
        int end = Math.min(SHOWN_CHARS_MAX, (line + "'").indexOf('\''));
        return end < line.length() ? line.substring(0, end) + "…" : line;
    }

    /** Whether one of the statements in a text is known to end the transaction on this database. */
    public static boolean endsTransaction(String sql, Connection connection) throws SQLException {
        SqlText whole = of(sql);
        if (whole.effect == Effect.NONE || whole.effect == Effect.ENDS_TRANSACTION) {
            return whole.effect == Effect.ENDS_TRANSACTION;
        }
        String code = codeOf(sql, connection).replaceAll("/\\*M?!\\d*", " ");
        for (String statement : code.split(";", -1)) {
            SqlText text = of(statement);
            boolean defines = text.effect == Effect.DEFINES || text.name.equals("ANALYZE");
            if (text.name.equals("COMMIT")
                    || (defines && definitionsCommit(connection))
                    || (COMMITTING_ON_MYSQL.contains(text.name) && Dialect.of(connection) == Dialect.MYSQL)) {
                return true;
            }
        }
        return false;
    }

    static boolean definitionsCommit(Connection connection) throws SQLException {
        return connection.getMetaData().dataDefinitionCausesTransactionCommit()
                || Dialect.exactlyOf(connection).mayCommitAtDefinitions();
    }

    static SqlText of(String sql) {
        Words words = new Words(sql);
        String first = words.next();
        return new SqlText(effect(sql, first, words), first);
    }

    private static Effect effect(String sql, String first, Words words) {
        if (HARMLESS.contains(first)) {
            return ifAlone(sql);
        }
        String second = words.next();
        boolean ends = switch (first) {
            case "COMMIT", "ABORT", "END" -> true;
            case "ROLLBACK" -> {
                boolean noise = second.equals("WORK") || second.equals("TRANSACTION");
                yield !(noise ? words.next() : second).equals("TO");
            }
            case "BEGIN" ->
                OF_TRANSACTION.contains(second)
                        && !words.hasReadName()
                        && !words.next().equals("ATOMIC");
            case "START" -> second.equals("TRANSACTION");
            case "SET" -> second.equals("AUTOCOMMIT") || second.equals("IMPLICIT_TRANSACTIONS");
            case "PREPARE" -> second.equals("TRANSACTION") || second.equals("COMMIT");
            default -> false;
        };
        if (ends) {
            return Effect.ENDS_TRANSACTION;
        }
        if (first.equals("ROLLBACK")) {
            return ifAlone(sql);
        }
        return DEFINITIONS.contains(first) && !TEMPORARY.contains(second) ? Effect.DEFINES : Effect.UNKNOWN;
    }

    /** A semicolon in a literal counts as one between two statements, which costs one check of the transaction. */
    private static Effect ifAlone(String sql) {
        String text = sql.strip();
        if (text.startsWith("/*!") || text.startsWith("/*M!")) {
            // MySQL and MariaDB execute such a comment.
            return Effect.UNKNOWN;
        }
        int semicolon = text.indexOf(';');
        return semicolon < 0 || semicolon == text.length() - 1 ? Effect.NONE : Effect.UNKNOWN;
    }

    /** The words that a text begins with. */
    private static final class Words {
        private final String sql;
        private final Matcher matcher;
        private int position;

        Words(String sql) {
            this.sql = sql;
            this.matcher = WORD.matcher(sql);
        }

        /** In upper case; empty at the end of the text. */
        String next() {
            matcher.region(position, matcher.regionEnd());
            if (!matcher.lookingAt()) {
                return "";
            }
            position = matcher.end();
            return matcher.group(1).toUpperCase(Locale.ROOT);
        }

        boolean hasReadName() {
            return AFTER_NAME.matcher(sql).region(position, sql.length()).lookingAt();
        }
    }
}
