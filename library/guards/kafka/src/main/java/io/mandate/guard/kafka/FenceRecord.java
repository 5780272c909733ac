package io.mandate.guard.kafka;

import static java.util.stream.Collectors.joining;

import io.mandate.election.guard.Fence;
import java.util.ArrayList;
import java.util.List;

/**
 * The value that each guarded transaction writes to the fence topic under the resource's key: the fence, a version, and
 * the most recent writers. Compaction keeps only the latest value, so the list of writers is what lets a producer find
 * out whether its commit took effect after the response was lost.
 *
 * @param version counts the committed transactions
 * @param writers the latest sessions that have committed, oldest first; each wrote until the next one began
 */
record FenceRecord(Fence fence, long version, List<Writer> writers) {
    static final FenceRecord NONE = new FenceRecord(Fence.NONE, 0, List.of());

    /**
     * The number of writers that a record keeps, at about 25 bytes each. The outcome of a commit whose response was
     * lost can be found out until this many other sessions have written.
     */
    static final int WRITERS_MAX = 8;

    private static final String FORMAT = "mandate-fence 1";

    /** A session, and the first version that it has committed. */
    record Writer(String session, long firstVersion) {}

    /** The outcome of an earlier commit, as far as the latest fence record shows it. */
    enum Outcome {
        COMMITTED,
        /** The commit has not taken effect, because another session has written the version that it tried to write. */
        OVERTAKEN,
        /** No session has yet written the version that the commit tried to write, so it may still take effect. */
        NOT_REACHED,
        FORGOTTEN
    }

    FenceRecord {
        writers = List.copyOf(writers);
    }

    FenceRecord next(Fence admitted, String session) {
        List<Writer> next = new ArrayList<>(writers);
        if (next.isEmpty() || !lastSession().equals(session)) {
            next.add(new Writer(session, version + 1));
        }
        return new FenceRecord(
                admitted, version + 1, next.subList(Math.max(0, next.size() - WRITERS_MAX), next.size()));
    }

    private String lastSession() {
        return writers.getLast().session();
    }

    /**
     * Determines from this record's version and writers whether an earlier transaction was committed.
     *
     * @param sent the fence record that the transaction tried to write
     */
    Outcome outcomeOf(FenceRecord sent) {
        if (version < sent.version) {
            return Outcome.NOT_REACHED;
        }
        Outcome outcome = Outcome.FORGOTTEN;
        for (Writer writer : writers) {
            if (writer.firstVersion() <= sent.version) {
                outcome = writer.session().equals(sent.lastSession()) ? Outcome.COMMITTED : Outcome.OVERTAKEN;
            }
        }
        return outcome;
    }

    /** Encodes this record as five lines of text. The election comes last, because its name may contain any text. */
    String encode() {
        String sessions = writers.stream()
                .map(writer -> writer.session() + "@" + writer.firstVersion())
                .collect(joining(" "));
        return FORMAT + "\n" + fence.token() + "\n" + version + "\n" + sessions + "\n" + fence.election();
    }

    /**
     * Parses the text of a record.
     *
     * @param term the {@link Fence#writer}, which is stored in a header because the text has no field for it
     * @throws IllegalArgumentException if the text is not what {@link #encode} returns
     */
    static FenceRecord decode(String text, long term) {
        String[] lines = text.split("\n", 5);
        if (lines.length != 5 || !lines[0].equals(FORMAT)) {
            throw new IllegalArgumentException("it is not five lines that begin with '" + FORMAT + "'");
        }
        List<Writer> writers = new ArrayList<>();
        for (String writer : lines[3].split(" ", -1)) {
            int at = writer.indexOf('@');
            if (at < 1) {
                throw new IllegalArgumentException("its fourth line is not a list of writers");
            }
            writers.add(new Writer(writer.substring(0, at), Long.parseLong(writer.substring(at + 1))));
        }
        return new FenceRecord(new Fence(lines[4], Long.parseLong(lines[1]), term), Long.parseLong(lines[2]), writers);
    }
}
