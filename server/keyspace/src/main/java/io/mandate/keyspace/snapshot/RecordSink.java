package io.mandate.keyspace.snapshot;

import io.mandate.keyspace.codec.Sink;

/** Receives the records of a keyspace, in the format of {@link SnapshotFormat}. */
interface RecordSink {
    /** Starts a record; its content must be written to the returned sink. */
    Sink start(int type);

    /** Ends the record that was started last. */
    void end();
}
