/** Certificates and keys, for Mandate's own modules only. */
@SuppressWarnings("module") // They are built after this module.
module io.mandate.tls {
    requires static org.jspecify;

    exports io.mandate.tls to
            io.mandate.server,
            io.mandate.store.etcd,
            io.mandate.store.kubernetes;
}
