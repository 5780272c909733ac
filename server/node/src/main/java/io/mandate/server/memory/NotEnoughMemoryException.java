package io.mandate.server.memory;

import java.io.IOException;
import java.io.UncheckedIOException;

/** The data do not fit into this JVM's heap. Like a full disk, that is a fault of the environment, and no bug. */
public final class NotEnoughMemoryException extends UncheckedIOException {

    private static final long serialVersionUID = 1;

    NotEnoughMemoryException(String message) {
        super(message, new IOException("the heap is full"));
    }
}
