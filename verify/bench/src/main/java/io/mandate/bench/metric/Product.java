package io.mandate.bench.metric;

/** The products, in the order in which they are measured. */
public enum Product {
    ETCD("etcd"),
    /** Another build of Mandate, to compare this one with. */
    EARLIER("earlier"),
    MANDATE("Mandate");

    private final String title;

    Product(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }
}
