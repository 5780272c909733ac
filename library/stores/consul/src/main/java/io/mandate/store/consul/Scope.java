package io.mandate.store.consul;

/**
 * The namespace and the admin partition of keys. A transaction takes them from each of its operations, and ignores the
 * parameters of the URL that other requests have.
 *
 * @param namespace empty for that of the token
 * @param partition empty for that of the token
 */
record Scope(String namespace, String partition) {
    /** Where operations go that name neither. */
    static final Scope OF_TOKEN = new Scope("", "");

    /** Reads all keys that begin with a prefix. */
    String getTree(String prefix) {
        return operation("get-tree", prefix, "");
    }

    /** @param more further members of the operation in JSON, each after a comma */
    String operation(String verb, String key, String more) {
        return "{\"KV\":{\"Verb\":\"" + verb + "\",\"Key\":\"" + key + "\"" + more
                + (namespace.isEmpty() ? "" : ",\"Namespace\":\"" + namespace + "\"")
                + (partition.isEmpty() ? "" : ",\"Partition\":\"" + partition + "\"") + "}}";
    }

    /** For the query of a request that is no transaction. */
    String parameters() {
        return (namespace.isEmpty() ? "" : "&ns=" + namespace) + (partition.isEmpty() ? "" : "&partition=" + partition);
    }

    /** For the command {@code consul}, each after a blank. */
    String flags() {
        return (namespace.isEmpty() ? "" : " -namespace " + namespace)
                + (partition.isEmpty() ? "" : " -partition " + partition);
    }
}
