package io.mandate.console.view;

/**
 * The permissions of the console's user: which keys the user may read, and which jobs the user may control.
 *
 * @apiNote For integrations.
 */
public interface Viewer {
    boolean mayReadPrefix(String prefix);

    boolean mayRead(StoredKey key);

    /** Whether to offer the actions of the job whose record has this key. */
    boolean maySteer(StoredKey record);
}
