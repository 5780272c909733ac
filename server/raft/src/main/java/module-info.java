/** Consensus, for Mandate's server only. */
@SuppressWarnings("module") // The server is built after this module.
module io.mandate.raft {
    requires static org.jspecify;

    exports io.mandate.raft to
            io.mandate.server;
}
