package io.mandate.example.guard;

/** The service, as its client shows it. */
interface Documents {
    /** {@link Document#EMPTY} if there is none. */
    Document read(String name);

    /** Compare-and-set: false if another document than the one seen is there, and then nothing is written. */
    boolean replace(String name, Document seen, Document next);
}
