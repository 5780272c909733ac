package io.mandate.bench.metric;

/** The two products, in the order in which they are measured. */
public enum Product {
    ETCD("etcd"),
    MANDATE("Mandate");

    private final String title;

    Product(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }
}
