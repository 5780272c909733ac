package io.mandate.keyspace.state;

import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.KeyValueView;
import io.mandate.keyspace.index.Version;
import java.util.List;

/**
 * The key-values of a response, held as references to the stored versions. Each is converted when it is read, so a
 * large response takes only one reference for each key.
 */
final class VersionList extends KeyValueView {
    private final List<Version> versions;
    private final boolean keysOnly;

    /** @param versions must not be changed afterwards */
    VersionList(List<Version> versions, boolean keysOnly) {
        this.versions = versions;
        this.keysOnly = keysOnly;
    }

    @Override
    public KeyValue get(int index) {
        Version version = versions.get(index);
        return keysOnly ? version.toKeyOnly() : version.toKeyValue();
    }

    @Override
    public int size() {
        return versions.size();
    }
}
