/** What the adapters of AWS' services share. */
// Warnings are suppressed because the SDK has no module descriptors (its automatic module names are stable), and
// because the modules to which this one exports are built after it.
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.mandate.store.aws {
    requires transitive io.mandate.election;
    requires transitive software.amazon.awssdk.auth;
    requires transitive software.amazon.awssdk.awscore;
    requires transitive software.amazon.awssdk.core;
    requires io.netty.common;
    requires io.netty.transport;
    requires org.reactivestreams;
    requires org.slf4j;
    requires software.amazon.awssdk.http;
    requires software.amazon.awssdk.http.nio.netty;
    requires software.amazon.awssdk.identity.spi;
    requires software.amazon.awssdk.profiles;
    requires software.amazon.awssdk.regions;
    requires software.amazon.awssdk.utils;
    requires static transitive org.jspecify;

    exports io.mandate.store.aws to
            io.mandate.store.dynamodb,
            io.mandate.store.s3;
}
