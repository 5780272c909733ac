package io.mandate.election.guard.file;

import io.mandate.election.guard.Fence;
import io.mandate.election.guard.file.CompletedOperation.Retention;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Stores two extra fields in a version of a guarded file: the id of the term that wrote it, and the retentions of its
 * operations. A reader rejects unknown header lines, so these fields are encoded as a dummy first operation, the note,
 * under an id that no caller can use. The note's result consists of lines with tab-separated fields; unknown lines are
 * skipped.
 *
 * <pre>
 * writer     42  33554439                       the version that the note was written with, and its writer
 * retention  34560000000  1024  invoice-7  …    milliseconds, count, ids; none for the default retention
 * </pre>
 *
 * <p>In stored files, a writer that did not know the note may have copied it unchanged into a later version. The
 * version number in the note then shows that the writer is outdated.
 */
final class VersionNote {
    private static final String ID = "\tmandate";
    private static final Instant NEVER_OLD = Instant.parse("9999-01-01T00:00:00Z");

    private VersionNote() {}

    /**
     * Returns the operations to store in a version's file: the note first, and then the real operations. Version 0 gets
     * no note, because no term has written it.
     */
    static List<CompletedOperation> stored(Revision revision) {
        if (revision.version() == 0) {
            return revision.operations();
        }
        Map<Retention, List<String>> ids = new LinkedHashMap<>();
        revision.operations().stream()
                .filter(operation -> !operation.retention().equals(Retention.DEFAULT))
                .forEach(operation -> ids.computeIfAbsent(operation.retention(), first -> new ArrayList<>())
                        .add(operation.id()));
        List<String> lines = new ArrayList<>();
        lines.add("writer\t" + revision.version() + "\t" + revision.fence().writer());
        ids.forEach((retention, its) -> lines.add(
                "retention\t" + retention.age().toMillis() + "\t" + retention.count() + "\t" + String.join("\t", its)));
        List<CompletedOperation> stored = new ArrayList<>();
        stored.add(new CompletedOperation(ID, String.join("\n", lines), NEVER_OLD, Retention.DEFAULT));
        stored.addAll(revision.operations());
        return stored;
    }

    /**
     * Builds a version from the fields of its file. This is the reverse of {@link #stored}: it takes the note, if any,
     * out of the operations, and reads the writer and the retentions from it.
     */
    static Revision read(
            long version, String election, long token, List<CompletedOperation> stored, FileContent content) {
        boolean noted = !stored.isEmpty() && stored.get(0).id().equals(ID);
        long writer = version == 0 ? Fence.NONE.writer() : Fence.WRITER_UNKNOWN;
        Map<String, Retention> retentions = new HashMap<>();
        for (String line : (noted ? stored.get(0).result() : "").split("\n", -1)) {
            List<String> fields = List.of(line.split("\t", -1));
            if (fields.size() >= 3 && line.startsWith("writer\t" + version + "\t")) {
                writer = Long.parseLong(fields.get(2));
            } else if (fields.size() >= 3 && fields.get(0).equals("retention")) {
                Retention retention = new Retention(
                        Duration.ofMillis(Long.parseLong(fields.get(1))), Integer.parseInt(fields.get(2)));
                fields.subList(3, fields.size()).forEach(id -> retentions.put(id, retention));
            }
        }
        List<CompletedOperation> operations = stored.stream()
                .skip(noted ? 1 : 0)
                .map(done -> new CompletedOperation(
                        done.id(), done.result(), done.at(), retentions.getOrDefault(done.id(), Retention.DEFAULT)))
                .toList();
        return new Revision(version, new Fence(election, token, writer), operations, content);
    }
}
