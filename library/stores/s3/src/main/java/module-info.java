/** Elections on Amazon S3: {@link io.mandate.store.s3.S3Store} is where to begin. */
// Warnings are suppressed because the SDK has no module descriptors (its automatic module names are stable), and
// because this module's name ends in a digit.
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.mandate.store.s3 {
    requires transitive io.mandate.election;
    requires transitive software.amazon.awssdk.auth;
    requires transitive software.amazon.awssdk.services.s3;
    requires io.mandate.store.aws;
    requires software.amazon.awssdk.awscore;
    requires software.amazon.awssdk.core;
    requires software.amazon.awssdk.http;
    requires software.amazon.awssdk.http.auth.aws;
    requires software.amazon.awssdk.http.auth.spi;
    requires software.amazon.awssdk.identity.spi;
    requires software.amazon.awssdk.utils;
    requires static transitive org.jspecify;

    exports io.mandate.store.s3;

    provides io.mandate.election.store.StoreProvider with
            io.mandate.store.s3.S3StoreProvider;
}
