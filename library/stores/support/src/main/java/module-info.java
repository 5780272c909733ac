/** For authors of store adapters: requests over HTTP, bearer tokens and JSON. */
module io.mandate.store.support {
    requires transitive io.mandate.election;
    requires transitive java.net.http;
    requires com.google.gson;
    requires static transitive org.jspecify;

    exports io.mandate.store.support;
}
