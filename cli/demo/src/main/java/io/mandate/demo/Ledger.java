package io.mandate.demo;

import io.mandate.election.Term;
import java.util.List;

/** The resource that candidates write: text with a line for each entry, numbered without gaps. */
public interface Ledger {
    /**
     * The content at one moment.
     *
     * @param version differs from that of every later content
     */
    record Snapshot(String text, String version) {
        /** The next entry. */
        String next(String writer) {
            return (text.lines().count() + 1) + " by " + writer;
        }

        /** The text with another line. */
        public String with(String line) {
            return text + line + "\n";
        }
    }

    Snapshot read() throws Exception;

    /**
     * Appends a line to the content that was read.
     *
     * @return false if the content has changed since
     */
    boolean append(Term term, Snapshot seen, String line) throws Exception;

    /** Appends a line, and runs a task at the moment at which a pause of the process does most harm. */
    default boolean append(Term term, Snapshot seen, String line, Runnable worstMoment) throws Exception {
        worstMoment.run();
        return append(term, seen, line);
    }

    /** The present lines. */
    default List<String> lines() throws Exception {
        return read().text().lines().toList();
    }
}
