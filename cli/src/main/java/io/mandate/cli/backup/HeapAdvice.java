package io.mandate.cli.backup;

import io.mandate.cli.exit.NodeException;
import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.memory.DataSize;

/** Builds the messages that say how much heap the data of a snapshot need. */
final class HeapAdvice {
    private HeapAdvice() {}

    static String forNodes(DataSize size) {
        boolean isAboveDefault = size.quotaBytes() > EtcdApiOptions.DEFAULT.quotaBytes();
        return "mandate: the data take " + size.text() + " of the quota. With room to write, each node needs a heap of "
                + size.heapMegabytes() + " MB or more (" + size.heapOption() + ")"
                + (isAboveDefault ? ", and the flag --quota-backend-bytes " + size.quotaBytes() : "");
    }

    /** The failure of a command that could not load the data. */
    static NodeException tooSmall(DataSize size) {
        return new NodeException("the heap of " + (Runtime.getRuntime().maxMemory() >> 20) + " MB is too small for the "
                + size.text() + " of this snapshot: give this command and each node " + size.heapOption());
    }
}
