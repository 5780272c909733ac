/** The deterministic state machine of the store, for Mandate's server only. */
@SuppressWarnings("module") // The server is built after this module.
module io.mandate.keyspace {
    requires static org.jspecify;

    exports io.mandate.keyspace to
            io.mandate.server;
    exports io.mandate.keyspace.api to
            io.mandate.server;
    exports io.mandate.keyspace.codec to
            io.mandate.server;
    exports io.mandate.keyspace.snapshot to
            io.mandate.server;
}
