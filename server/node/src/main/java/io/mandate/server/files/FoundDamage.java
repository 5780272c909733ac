package io.mandate.server.files;

import io.mandate.server.meter.Quoted;
import io.mandate.server.meter.Repairs;
import java.io.UncheckedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and counts the cases in which a running node finds one of its files damaged. The caller then rewrites the file
 * from memory. Thread-safe.
 */
public final class FoundDamage {
    private static final Logger LOG = LoggerFactory.getLogger(FoundDamage.class);

    private final Repairs repairs;
    private long count;

    public FoundDamage(Repairs repairs) {
        this.repairs = repairs;
    }

    /**
     * Reports what reading a file has thrown. A file that cannot be read is of no more use than a damaged one.
     *
     * @param failed a {@link DamagedFileException} or an {@link UncheckedIOException}
     */
    public void report(RuntimeException failed) {
        report(failed instanceof DamagedFileException damaged ? damaged.problem() : "" + failed.getMessage());
    }

    /**
     * Whether a failed read is a fault of the file. It is not if the process has run out of file descriptors: this
     * method then logs a warning, and the caller must leave the file as it is.
     */
    public static boolean isOfFile(RuntimeException failed) {
        if (!DiskFault.isLackOfDescriptors(failed)) {
            return true;
        }
        LOG.warn(
                "file-not-checked cause={} remedy=\"raise the limit of open files, or find what leaks them\"",
                Quoted.of(failed.getMessage()));
        return false;
    }

    public synchronized void report(String problem) {
        count++;
        repairs.add(Repairs.Kind.DAMAGED_FILE);
        LOG.warn(
                "file-damaged problem={} remedy=\"the node heals it from memory; check the disk\"", Quoted.of(problem));
    }

    public synchronized long count() {
        return count;
    }
}
