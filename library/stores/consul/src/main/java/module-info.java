/** Elections on Consul: {@link io.mandate.store.consul.ConsulStore} is where to begin. */
module io.mandate.store.consul {
    requires transitive io.mandate.election;
    requires io.mandate.store.support;
    requires org.slf4j;
    requires static transitive org.jspecify;

    exports io.mandate.store.consul;

    provides io.mandate.election.store.StoreProvider with
            io.mandate.store.consul.ConsulStoreProvider;
}
