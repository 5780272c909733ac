package io.mandate.election.guard;

import io.mandate.election.Term;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Protects a resource by refusing the writes of leaders that have been replaced.
 *
 * <p>A leader that is paused between checking its deadline and writing does not know that another candidate has become
 * the leader. Every term therefore has a {@linkplain Term#token fencing token} that is larger than all earlier tokens,
 * and the resource remembers the largest token that has written.
 *
 * <p>All guards have the same methods:
 *
 * <ul>
 *   <li>{@link #update} changes the resource, starting from its current state.
 *   <li>{@link #once} changes the resource only once for an operation id, however often and by whichever leader the
 *       call is repeated.
 *   <li>{@link #fence} shuts out earlier terms without changing the content.
 *   <li>{@code read} and a conditional {@code write} exist where the resource has versions; see {@link GuardedWrite}.
 * </ul>
 *
 * <p>Every guard keeps the following contract. {@code GuardConformance} in the test kit checks it for your own guard.
 *
 * <ol>
 *   <li><b>One step.</b> The comparison of tokens and the changes of the work are one atomic step at the resource: no
 *       other write comes between them.
 *   <li><b>Tokens never decrease.</b> After a write has returned, every smaller token is refused with a
 *       {@link StaleTokenException}, which also ends the refused term.
 *   <li><b>One election.</b> Tokens of two elections cannot be compared, so a term of another election is refused.
 *   <li><b>All or nothing.</b> If the work throws, or the process dies at any point, either all changes are written or
 *       none. The record of an operation exists if and only if its changes exist.
 *   <li><b>A true outcome.</b> A method returns normally only if everything was written, even if the work has caught an
 *       error of the resource. A method reports that nothing was written only if that is certain. Otherwise it reports
 *       an unknown outcome.
 * </ol>
 *
 * <p>A guard throws only unchecked exceptions, so that lambdas, Kotlin and Spring code need no try/catch around it:
 *
 * <ul>
 *   <li>{@link GuardException}: nothing was written. The cause, if any, is a checked exception of the work or the
 *       resource.
 *   <li>{@link StaleTokenException} and {@link WrongElectionException}: subclasses of {@code GuardException} for a
 *       refused term. Nothing was written.
 *   <li>{@link OutcomeUnknownException}: the one subclass of {@code GuardException} after which the write may have
 *       taken effect.
 *   <li>{@link io.mandate.election.TermEndedException}: the term has ended, and nothing was written. This is not a
 *       {@code GuardException}, because {@link Term#requireValid} also throws it where there is no resource.
 *   <li>An unchecked exception of the work, unchanged: nothing was written.
 * </ul>
 *
 * <p>Implementations are thread-safe.
 *
 * @param <R> the type that the work acts on, such as a connection or a draft
 * @apiNote For applications.
 */
public interface Guard<R> {
    /** The maximum length of an operation id or a resource name, in characters. */
    int NAME_CHARS_MAX = 200;

    /**
     * The maximum size of an operation's result, in bytes of UTF-8. Store larger data in the resource, and return its
     * name as the result.
     */
    int RESULT_BYTES_MAX = 4_096;

    /**
     * Runs the work and commits its changes atomically, unless the fence of the resource refuses the term.
     *
     * @param work the change, which is retried after a conflict with another writer. Its writes to the resource are
     *     rolled back first; other side effects are not
     * @return the result of the work
     */
    <T extends @Nullable Object> T update(Term term, GuardedWork<R, T> work);

    /**
     * Changes the resource as {@link #update} does, but only once for the given operation id. The id and the result are
     * recorded in the same atomic step as the changes.
     *
     * <p>If this leader or an earlier leader has already completed the operation, the work does not run, and the
     * recorded result is returned. A call whose outcome is unknown can therefore simply be retried. A guard remembers
     * an operation only for a limited time or number of operations; a repetition after that runs the work again.
     *
     * @param operationId the name of the operation, unique within the resource: 1 to {@value #NAME_CHARS_MAX}
     *     characters that pass {@link #requireName}
     * @param operation the change, which is retried as in {@link #update}. It returns at most
     *     {@value #RESULT_BYTES_MAX} bytes of UTF-8; null is recorded as the empty string
     * @return the result of the call that completed the operation first
     * @throws IllegalArgumentException if the id or the result is out of bounds; nothing was written
     */
    String once(Term term, String operationId, GuardedWork<R, String> operation);

    /** Makes a change that has no result, as {@link #update} describes. */
    default void runUpdate(Term term, GuardedAction<R> work) {
        update(term, resource -> {
            work.run(resource);
            return true;
        });
    }

    /** Runs an operation that has no result, and does so only once for the given id, as {@link #once} describes. */
    default void runOnce(Term term, String operationId, GuardedAction<R> operation) {
        once(term, operationId, resource -> {
            operation.run(resource);
            return "";
        });
    }

    /**
     * Records the term's token in the resource without changing the content, so that earlier terms are refused from now
     * on. A resource learns of a new term only from that term's first write, so a leader that reads before it writes
     * should call this method first.
     */
    default void fence(Term term) {
        update(term, unchanged -> true);
    }

    /**
     * Checks that a string is valid as an operation id or a resource name for every guard. A valid name has 1 to
     * {@value #NAME_CHARS_MAX} characters, no spaces at its ends, no control characters and no unpaired surrogates.
     * Databases differ in how they compare trailing spaces and control characters, so two such names could be taken for
     * the same name.
     *
     * @param what a description of the name for the message, such as "operation id"
     * @throws IllegalArgumentException if the name is invalid; the message gives the name and the rule
     */
    static void requireName(String what, String name) {
        if (name.isEmpty() || name.length() > NAME_CHARS_MAX) {
            throw new IllegalArgumentException("the " + what + " '"
                    + name.substring(0, Math.min(name.length(), NAME_CHARS_MAX)) + "' has " + name.length()
                    + " characters, not between 1 and " + NAME_CHARS_MAX + ": choose another one, or a hash of it");
        }
        if (!name.equals(name.strip()) || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the " + what + " '" + name
                    + "' begins or ends with a space or contains a control character: choose another one");
        }
        requireWholeCharacters(what, name);
    }

    /**
     * Checks that every guard can record the result of an operation, and returns the string to record. A valid result
     * has at most {@value #RESULT_BYTES_MAX} bytes of UTF-8, no NUL character and no unpaired surrogates.
     *
     * @param result the result of the operation, which may be null
     * @return the result, or the empty string if the result is null
     * @throws IllegalArgumentException if the result is invalid; the message gives the operation and the rule
     */
    static String requireResult(String operationId, @Nullable String result) {
        if (result == null) {
            return "";
        }
        int bytes = result.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > RESULT_BYTES_MAX) {
            throw new IllegalArgumentException("the result of operation " + operationId + " has " + bytes
                    + " bytes of UTF-8, more than " + RESULT_BYTES_MAX
                    + ": keep it in the resource and return its name; nothing was written");
        }
        if (result.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("the result of operation " + operationId
                    + " contains a character of code 0, which PostgreSQL cannot keep: encode it; nothing was written");
        }
        requireWholeCharacters("result of operation " + operationId, result);
        return result;
    }

    /**
     * Checks that a string has no unpaired surrogate, which would silently become a question mark in UTF-8.
     *
     * @param what a description of the string for the message, such as "content"
     * @throws IllegalArgumentException if the string has an unpaired surrogate
     */
    static void requireWholeCharacters(String what, String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("the " + what
                    + " contains half a surrogate pair, which UTF-8 cannot express: choose whole characters");
        }
    }
}
