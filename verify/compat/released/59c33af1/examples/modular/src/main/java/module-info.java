/** An application that is a module. */
module com.example.report {
    requires io.mandate.election;
    requires io.mandate.store.etcd;
}
