package io.mandate.election.internal.jdbc.loan;

import io.mandate.election.internal.jdbc.sql.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Classifies an SQL statement by its keywords: whether it ends the transaction, is DDL, or only reads. This is a
 * heuristic and not a parser. It cannot see what a procedure does, and assumes that every branch of a block runs.
 * {@link #of}, which checks guarded work, does not classify further statements in the same text.
 *
 * @param name the statement's first word
 */
public record SqlText(Effect effect, String name) {
    enum Effect {
        /** The statement has no effect on the transaction. */
        NONE,
        ENDS_TRANSACTION,
        /** The statement is DDL, which commits on some databases. */
        DEFINES,
        UNKNOWN
    }

    /**
     * Matches the next word or other character, after white space, comments and empty statements. The quantifiers are
     * possessive, so that a long text is scanned only once.
     */
    private static final Pattern WORD =
            Pattern.compile("(?s)(?:[\\s;(]++|--[^\\n]*+|/\\*.*?\\*/)*+([\\p{L}_][\\p{L}\\w$]*+|.)");

    /**
     * Matches the characters that follow the name of a package, a procedure or a variable, but never follow a
     * transaction keyword.
     */
    private static final Pattern AFTER_NAME = Pattern.compile("\\s*+[.(:]");

    private static final Set<String> HARMLESS =
            setOf("SELECT INSERT UPDATE DELETE MERGE UPSERT REPLACE VALUES WITH SHOW SAVEPOINT RELEASE");
    private static final Set<String> DEFINITIONS = setOf("CREATE ALTER DROP TRUNCATE RENAME GRANT REVOKE COMMENT");
    private static final Set<String> TEMPORARY = setOf("TEMPORARY TEMP LOCAL GLOBAL PRIVATE");

    /** The words after BEGIN which show that it begins a transaction, and not a block of statements. */
    private static final Set<String> OF_TRANSACTION =
            Set.of("", "TRANSACTION", "TRAN", "WORK", "ISOLATION", "READ", "NOT", "DEFERRED", "IMMEDIATE", "EXCLUSIVE");

    private static final int SHOWN_CHARS_MAX = 80;

    /** The first words of statements that change no data. */
    private static final Set<String> READS =
            setOf("SELECT WITH VALUES TABLE SHOW EXPLAIN DESCRIBE DESC SET USE SAVEPOINT RELEASE KILL");

    /** Literals, quoted names, and comments that no database executes. */
    private static final Pattern QUOTED =
            Pattern.compile("(?s)'[^']*+'|\"[^\"]*+\"|`[^`]*+`|--[^\\n]*+|/\\*(?!M?!).*?\\*/");

    /** As {@link #QUOTED}, for MySQL, where a backslash escapes a quote and # begins a comment. */
    private static final Pattern QUOTED_ON_MYSQL =
            Pattern.compile("(?s)'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|#[^\\n]*+|" + QUOTED);

    /**
     * As {@link #QUOTED_ON_MYSQL}, but group 1 matches an EXECUTE IMMEDIATE before a literal. Two minus signs begin a
     * comment only before white space.
     */
    private static final Pattern QUOTED_OR_EXECUTED_ON_MYSQL =
            Pattern.compile("(\\bEXECUTE\\s++IMMEDIATE\\s*+(?=['\"]))?(-(?=-\\S)|" + QUOTED_ON_MYSQL + ")");

    /**
     * As {@link #QUOTED}, plus PostgreSQL's dollar quotes and strings with escapes. It matches only the start of a
     * block comment, because PostgreSQL's comments nest.
     */
    private static final Pattern QUOTED_ON_POSTGRESQL = Pattern.compile("(?s)/\\*|--[^\\n\\r]*+|(?<![\\p{L}\\w$])"
            + "(?:(\\$(?!\\d)[\\p{L}\\w]*+\\$).*?(?:\\1|\\z)|[Ee]'(?:[^'\\\\]++|\\\\.|'')*+'?)|" + QUOTED);

    /** MariaDB's prefix, which sets variables for the statement after it. */
    private static final String SET_STATEMENT = "SET STATEMENT\\b.*?\\bFOR\\b ?";

    /** Matches what may precede a statement on MariaDB: a label, or the head of a block, branch, loop or handler. */
    private static final String HEADS = "(?:" + SET_STATEMENT + "|\\w*+ ?: ?|(?:BEGIN(?!$| WORK$)(?: NOT ATOMIC)?"
            + "|(?:IF|ELSEIF|CASE|WHEN)\\b.*?\\bTHEN|ELSE|(?:WHILE|FOR)\\b.*?\\bDO|LOOP|REPEAT"
            + "|DECLARE \\w++ HANDLER FOR(?:(?: ?, ?|(?<=FOR) )(?:NOT FOUND|SQLSTATE VALUE|\\w++))++)\\b ?)*+";

    private static final String COMMIT_OR_ROLLBACK = "COMMIT|ROLLBACK(?!(?: WORK| TRANSACTION)? TO\\b)";

    /**
     * Matches the statements that end a transaction on MySQL or MariaDB, explicitly or by an implicit commit.
     * EndingStatementsTest compares it with both servers.
     */
    private static final Pattern ENDING_ON_MYSQL = Pattern.compile(HEADS + "(?:" + COMMIT_OR_ROLLBACK
            + "|BEGIN|START|STOP|CHANGE|RESET(?! PERSIST)|SHUTDOWN|BACKUP|LOCK TABLES?|FLUSH|CACHE|LOAD INDEX"
            + "|CREATE(?!(?: OR REPLACE)? TEMPORARY TABLE)|DROP(?! TEMPORARY| PREPARE)|ALTER|RENAME|TRUNCATE|IMPORT"
            + "|CHECK|OPTIMIZE|REPAIR|ANALYZE(?: LOCAL| NO_WRITE_TO_BINLOG)? TABLES?|GRANT|REVOKE|SET PASSWORD"
            + "|(?:UN)?INSTALL|SET DEFAULT ROLE"
            + "|SET(?: ?|\\b.*?, ?)(?:SESSION |LOCAL |@@(?:SESSION ?\\. ?|LOCAL ?\\. ?)?)?"
            + "AUTOCOMMIT(?![^()]*+\\))(?= ?:?=(?! ?(?:0|OFF|FALSE) ?(?:,|$))))\\b");

    private static final Pattern ENDING_ON_POSTGRESQL =
            Pattern.compile("(?:" + COMMIT_OR_ROLLBACK + "|END|ABORT|PREPARE TRANSACTION$)\\b(?! PREPARED)");

    /**
     * Matches the statements that end a transaction on databases other than MySQL and PostgreSQL. END and a ROLLBACK
     * with a name are left out, because END may close a block, and the name may be a savepoint.
     */
    private static final Pattern ENDING_ELSEWHERE =
            Pattern.compile("COMMIT\\b|ROLLBACK(?: WORK| TRAN| TRANSACTION)?$|SET AUTOCOMMIT[ =]++(?:TRUE|ON|1)$");

    /**
     * Matches the BEGIN ATOMIC body of a routine on PostgreSQL. The first statement that begins with END closes the
     * body, because no statement within it can begin so.
     */
    private static final Pattern ATOMIC_BODY = Pattern.compile("\\bBEGIN ATOMIC(?: END\\b|\\b.*?(?:; ?END\\b|$))");

    /** A write within a query, as in a common table expression. FOR UPDATE and the function INSERT do not match. */
    private static final Pattern WRITING = Pattern.compile(
            "(?i)\\b(?:INSERT|MERGE)\\s++INTO\\b|\\bDELETE\\s++FROM\\b|[()]\\s*+(?:UPDATE|DELETE)\\s|/\\*M?!");

    private static final Pattern OF_BATCH = Pattern.compile("(?i)(?<![a-z_])(?:COMMIT|ROLLBACK|EXEC|EXECUTE)\\b");

    private static Set<String> setOf(String words) {
        return Set.of(words.split(" "));
    }

    /** Whether a text has a semicolon before its end, even if only in a literal or a comment. */
    public static boolean isScript(String sql) {
        int semicolon = sql.indexOf(';');
        return semicolon >= 0 && semicolon < sql.stripTrailing().length() - 1;
    }

    /**
     * Whether a text is one SET, RESET or USE that runs no other statement. A {@linkplain #isScript script} does not
     * count.
     */
    public static boolean isSetting(String sql) {
        return !isScript(sql) && codeOf(sql, QUOTED).matches("(?!" + SET_STATEMENT + ")(?:SET|RESET|USE)\\b.*");
    }

    /** Whether a text begins with one of these phrases, which are in upper case. Comments are skipped. */
    public static boolean begins(String sql, String... phrases) {
        Words words = new Words(sql);
        String start = words.next() + " " + words.next() + " ";
        return Stream.of(phrases).anyMatch(phrase -> start.startsWith(phrase + " "));
    }

    /**
     * Whether a batch for SQL Server may end the transaction. The whole text is searched, because its statements need
     * no semicolon between them.
     */
    static boolean mayEndBatch(String sql) {
        return OF_BATCH.matcher(sql).find();
    }

    /** Whether a text changes no data, as far as its words tell. A function that a query calls can still write. */
    public static boolean onlyReads(String sql, Connection connection) throws SQLException {
        boolean differs = (sql.contains("#") || sql.contains("\\")) && Dialect.of(connection) == Dialect.MYSQL;
        return onlyReads(sql, differs ? QUOTED_ON_MYSQL : QUOTED);
    }

    /** As {@link #onlyReads(String, Connection)}, with the literals and comments of standard SQL. */
    public static boolean onlyReads(String sql) {
        return onlyReads(sql, QUOTED);
    }

    private static boolean onlyReads(String sql, Pattern quoted) {
        String code = quoted.matcher(sql).replaceAll(" ");
        return !WRITING.matcher(code).find()
                && statements(plain(code))
                        .map(each -> new Words(each.replaceFirst("^(?:" + SET_STATEMENT + ")++", "")).next())
                        .allMatch(first -> first.isEmpty() || READS.contains(first));
    }

    /** Returns the beginning of a text for a message, up to its first string literal, which may be private. */
    public static String beginning(String sql) {
        String line = sql.strip().replaceAll("\\s+", " ");
        int end = Math.min(SHOWN_CHARS_MAX, (line + "'").indexOf('\''));
        return end < line.length() ? line.substring(0, end) + "…" : line;
    }

    /** Whether one of the statements in a text is known to end the transaction on this database. */
    public static boolean endsTransaction(String sql, Connection connection) throws SQLException {
        Effect ofFirst = of(sql).effect;
        // Do not trust the classification of a text with a block comment, because it depends on the database where such
        // a comment ends, and whether it is executed.
        if (ofFirst == Effect.NONE && !sql.contains("/*")) {
            return false;
        }
        Dialect dialect = Dialect.of(connection);
        if (dialect == Dialect.MYSQL) {
            return has(ENDING_ON_MYSQL, plain(codeOnMySql(sql.toUpperCase(Locale.ROOT))));
        }
        boolean isPostgres = dialect == Dialect.POSTGRESQL;
        String code = codeOf(sql, isPostgres || dialect == Dialect.H2 ? QUOTED_ON_POSTGRESQL : QUOTED);
        boolean ends = isPostgres
                ? has(ENDING_ON_POSTGRESQL, ATOMIC_BODY.matcher(code).replaceAll(""))
                : ofFirst == Effect.ENDS_TRANSACTION || has(ENDING_ELSEWHERE, code);
        boolean defines = statements(code)
                .map(SqlText::of)
                .anyMatch(text -> text.effect == Effect.DEFINES || text.name.equals("ANALYZE"));
        return ends || (defines && definitionsCommit(connection));
    }

    private static boolean has(Pattern beginning, String code) {
        return statements(code).anyMatch(each -> beginning.matcher(each).lookingAt());
    }

    private static Stream<String> statements(String code) {
        return Stream.of(code.split(";")).map(String::strip);
    }

    /** Returns the code in upper case, with single spaces, and without the delimiters of executable comments. */
    private static String plain(String code) {
        return code.replaceAll("(?:\\s|/\\*M?!\\d*+|\\*/)++", " ").strip().toUpperCase(Locale.ROOT);
    }

    /**
     * Removes comments, literals and quoted names. It keeps the content of a literal that EXECUTE IMMEDIATE runs, and
     * the quoted words AUTOCOMMIT and OFF, which may belong to a SET statement.
     */
    private static String codeOnMySql(String sql) {
        return QUOTED_OR_EXECUTED_ON_MYSQL.matcher(sql).replaceAll(found -> {
            String quoted = found.group(2);
            if (found.group(1) == null && !quoted.matches("['\"`](?:AUTOCOMMIT|OFF).")) {
                return " ";
            }
            String content = quoted.substring(1, quoted.length() - 1).replaceAll("\\\\(?=['\"])", "");
            return Matcher.quoteReplacement(" " + codeOnMySql(content) + " ");
        });
    }

    /** Removes comments, literals and quoted names, and normalises the rest by {@link #plain}. */
    private static String codeOf(String sql, Pattern quoted) {
        StringBuilder code = new StringBuilder();
        int at = 0;
        for (Matcher found = quoted.matcher(sql); found.find(at); ) {
            code.append(sql, at, found.start()).append(' ');
            at = found.end();
            for (int depth = found.group().equals("/*") ? 1 : 0; depth > 0 && at < sql.length(); ) {
                int step = sql.startsWith("/*", at) ? 1 : sql.startsWith("*/", at) ? -1 : 0;
                depth += step;
                at += step == 0 ? 1 : 2;
            }
        }
        return plain(code.append(sql, at, sql.length()).toString());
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
        String kind = second.equals("OR") && words.next().equals("REPLACE") ? words.next() : second;
        boolean lasts = !TEMPORARY.contains(kind) && !kind.equals("PREPARE");
        return DEFINITIONS.contains(first) && lasts ? Effect.DEFINES : Effect.UNKNOWN;
    }

    /**
     * Returns NONE for a single statement, and otherwise UNKNOWN. A semicolon in a literal also counts as a separator,
     * which only costs one extra check of the transaction.
     */
    private static Effect ifAlone(String sql) {
        String text = sql.strip();
        // MySQL and MariaDB execute such a comment.
        return text.startsWith("/*!") || text.startsWith("/*M!") || isScript(text) ? Effect.UNKNOWN : Effect.NONE;
    }

    /** Reads the words of a text one by one, from its beginning. */
    private static final class Words {
        private final String sql;
        private final Matcher matcher;
        private int position;

        Words(String sql) {
            this.sql = sql;
            this.matcher = WORD.matcher(sql);
        }

        /** Returns the next word in upper case, or the empty string at the end of the text. */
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
