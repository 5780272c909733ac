package io.mandate.store.aws;

/**
 * Supplies a store with its AWS SDK client, which is either the application's or one created for the store. Used by one
 * thread at a time.
 *
 * @param <C> the client of a service
 */
public interface AwsClient<C> extends AutoCloseable {
    /** Returns the client, which is the same object on each call. May block for seconds. */
    C get();

    /** Reports that the service has refused a request's credentials. Any thread may call this method. */
    default void credentialsRefused() {}

    /**
     * Returns the name of the credential source for which requests are waiting, or an empty string if none is known.
     * Any thread may call this method.
     */
    default String awaitedCredentials() {
        return "";
    }

    /**
     * Whether the client uses HTTPS with a custom endpoint, which might not support TLS. Any thread may call this
     * method.
     */
    default boolean mayLackTls() {
        return false;
    }

    /** Closes the client if it was made for the store. */
    @Override
    void close();

    /** Wraps a client of the application. Closing the wrapper leaves that client open. */
    static <C> AwsClient<C> of(C client) {
        return new AwsClient<>() {
            @Override
            public C get() {
                return client;
            }

            @Override
            public void close() {}
        };
    }
}
