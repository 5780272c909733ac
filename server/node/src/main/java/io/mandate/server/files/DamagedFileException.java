package io.mandate.server.files;

/**
 * A file of this node is damaged or missing, or is not the one that belongs in its place: the node may have lost what
 * it acknowledged, and only the other members can tell. The message names the file and the remedy.
 *
 * <p>A disk that reports an error is an {@link java.io.UncheckedIOException} instead, and a directory that does not fit
 * the node's settings is the operator's to correct.
 */
public class DamagedFileException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final String REMEDY =
            "This node may have lost entries that it acknowledged: move the data directory away and start the node"
                    + " with an empty one and --initial-cluster-state existing, so that the other members restore it";

    private final String problem;

    /** @param problem names the file, and says what is wrong with it */
    public DamagedFileException(String problem) {
        this(problem, REMEDY);
    }

    protected DamagedFileException(String problem, String remedy) {
        super(problem + ". " + remedy);
        this.problem = problem;
    }

    /** The same damage, of the same class, with the remedy for a node that could not be repaired. */
    public DamagedFileException withRemedy(String remedy) {
        return new DamagedFileException(problem, remedy);
    }

    /** The message without the remedy, for a node that repairs itself. */
    public final String problem() {
        return problem;
    }
}
