package io.mandate.server.memory;

import java.io.IOException;
import java.io.UncheckedIOException;

/** The data do not fit into this JVM's heap. Like a full disk, that is a fault of the environment, and no bug. */
public final class NotEnoughMemoryException extends UncheckedIOException {

    private static final long serialVersionUID = 1;

    NotEnoughMemoryException(String message) {
        super(message, new IOException("the heap is full"));
    }

    /**
     * Creates the exception for a snapshot that could not be loaded. Its message recommends a heap for the snapshot's
     * measured size.
     */
    public static NotEnoughMemoryException forSnapshot(DataSize size) {
        return new NotEnoughMemoryException("the data do not fit into the heap of "
                + (Runtime.getRuntime().maxMemory() >> 20) + " MB: their snapshot takes " + size.text() + ". Use "
                + size.heapOption() + ", or the heap of the other members if that is larger");
    }
}
