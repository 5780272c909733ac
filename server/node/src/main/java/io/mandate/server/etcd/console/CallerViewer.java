package io.mandate.server.etcd.console;

import io.mandate.console.view.StoredKey;
import io.mandate.console.view.Viewer;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.Requirement;

/**
 * Tells the web console which keys its user may see and which jobs the user may control, according to the user's roles.
 * Without an authenticated user, the console is read-only.
 */
record CallerViewer(Caller caller) implements Viewer {
    @Override
    public boolean mayReadPrefix(String prefix) {
        return caller.meets(Requirement.read(KeyRange.prefix(Bytes.utf8(prefix))));
    }

    @Override
    public boolean mayRead(StoredKey key) {
        return caller.meets(Requirement.read(KeyRange.single(Bytes.copyOf(key.key()))));
    }

    @Override
    public boolean maySteer(StoredKey record) {
        return !caller.user().isEmpty()
                && caller.meets(Requirement.of(TxnOperation.Put.of(Bytes.copyOf(record.key()), Bytes.EMPTY)));
    }
}
