package io.mandate.store.aws;

/**
 * Supplies a store with its AWS SDK client, which is either the application's or one created for the store. Used by one
 * thread at a time.
 *
 * @param <C> the client of a service
 */
public interface AwsClient<C> extends AutoCloseable {
    /** The client; always the same one. May block for seconds. */
    C get();

    /** Reports that the service has refused a request's credentials. Any thread may call this method. */
    default void credentialsRefused() {}

    /** The source of credentials for which requests wait; empty if none is known. Any thread may call it. */
    default String awaitedCredentials() {
        return "";
    }

    /** Whether a custom endpoint is addressed with HTTPS, which it may not support. Any thread may call it. */
    default boolean mayLackTls() {
        return false;
    }

    /** Closes the client if it was made for the store. */
    @Override
    void close();

    /** A client of the application, which stays open. */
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
