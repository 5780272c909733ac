package io.mandate.store.consul;

/**
 * A Consul Enterprise namespace and admin partition, with methods that add them to requests. A transaction needs them
 * in each of its operations, because it ignores the URL parameters that other requests use.
 *
 * @param namespace the namespace, or an empty string for the ACL token's namespace
 * @param partition the admin partition, or an empty string for the ACL token's partition
 */
record Scope(String namespace, String partition) {
    /** The ACL token's default scope, which applies when a request names no namespace or partition. */
    static final Scope OF_TOKEN = new Scope("", "");

    /** Returns the JSON of a transaction operation that reads all keys with this prefix. */
    String getTree(String prefix) {
        return operation("get-tree", prefix, "");
    }

    /**
     * Returns the JSON of a transaction operation on a key in this scope.
     *
     * @param more further JSON members of the operation, each preceded by a comma
     */
    String operation(String verb, String key, String more) {
        return "{\"KV\":{\"Verb\":\"" + verb + "\",\"Key\":\"" + key + "\"" + more
                + (namespace.isEmpty() ? "" : ",\"Namespace\":\"" + namespace + "\"")
                + (partition.isEmpty() ? "" : ",\"Partition\":\"" + partition + "\"") + "}}";
    }

    /** Returns the URL parameters for a request that is not a transaction. */
    String parameters() {
        return (namespace.isEmpty() ? "" : "&ns=" + namespace) + (partition.isEmpty() ? "" : "&partition=" + partition);
    }

    /** Returns the flags for the {@code consul} command, each preceded by a space. */
    String flags() {
        return (namespace.isEmpty() ? "" : " -namespace " + namespace)
                + (partition.isEmpty() ? "" : " -partition " + partition);
    }
}
