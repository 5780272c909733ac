package io.mandate.election;

/**
 * Work that runs while a candidate leads, and has no result. The rules of {@link TermWork} apply.
 *
 * @apiNote For applications.
 */
@FunctionalInterface
public interface TermAction {
    /**
     * Does the work in the given term, as {@link TermWork#run} describes.
     *
     * @throws Exception if the work fails; the effect is the same as for {@link TermWork#run}
     */
    void run(Term term) throws Exception;
}
