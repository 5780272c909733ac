package io.mandate.console.view;

/** What the person at a console may do. */
public interface Viewer {
    boolean mayReadPrefix(String prefix);

    boolean mayRead(StoredKey key);

    /** Whether to offer the actions of the job whose record has this key. */
    boolean maySteer(StoredKey record);
}
