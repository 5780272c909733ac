/** Elections on a Kubernetes API server: {@link io.mandate.store.kubernetes.KubernetesStore} is where to begin. */
module io.mandate.store.kubernetes {
    requires transitive io.mandate.election;
    requires io.mandate.store.support;
    requires io.mandate.tls;
    requires java.net.http;
    requires static transitive org.jspecify;
    requires org.slf4j;

    exports io.mandate.store.kubernetes;

    provides io.mandate.election.store.StoreProvider with
            io.mandate.store.kubernetes.KubernetesStoreProvider;
}
