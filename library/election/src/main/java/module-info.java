/**
 * Leader election: {@link io.mandate.election.Election} is where to begin.
 *
 * <p>The packages below {@code io.mandate.election.internal} are for Mandate's own modules, and change without notice.
 * Adapters, guards and integrations use {@code io.mandate.election.spi}.
 */
@SuppressWarnings("module") // The modules of the qualified exports are built after this one.
module io.mandate.election {
    requires transitive java.net.http;
    requires transitive java.sql;
    requires static transitive org.jspecify;
    requires static java.management;
    requires org.slf4j;

    uses io.mandate.election.store.StoreProvider;

    exports io.mandate.election;
    exports io.mandate.election.guard;
    exports io.mandate.election.guard.file;
    exports io.mandate.election.guard.http;
    exports io.mandate.election.guard.jdbc;
    exports io.mandate.election.job;
    exports io.mandate.election.partition;
    exports io.mandate.election.spi;
    exports io.mandate.election.spi.jdbc;
    exports io.mandate.election.spi.retry;
    exports io.mandate.election.spi.trigger;
    exports io.mandate.election.store;
    exports io.mandate.election.store.records;
    exports io.mandate.text to
            io.mandate.store.aws,
            io.mandate.store.azure,
            io.mandate.store.etcd,
            io.mandate.store.jdbc,
            io.mandate.store.kubernetes,
            io.mandate.store.mongodb;
    exports io.mandate.election.internal to
            io.mandate.testkit;
    exports io.mandate.election.internal.elections.loop to
            io.mandate.testkit;
    exports io.mandate.election.internal.elections.origin to
            io.mandate.testkit;
    exports io.mandate.election.internal.stores.emulation to
            io.mandate.testkit;
    exports io.mandate.election.internal.elections.runtime to
            io.mandate.testkit;
    exports io.mandate.election.internal.jdbc.fence to
            io.mandate.outbox;
    exports io.mandate.election.internal.jdbc.fence.mysql to
            io.mandate.outbox;
    exports io.mandate.election.internal.jdbc.fence.postgres to
            io.mandate.outbox;
    exports io.mandate.election.internal.jdbc.pools to
            io.mandate.outbox;
    exports io.mandate.election.internal.jdbc.sql to
            io.mandate.outbox,
            io.mandate.testkit;
    exports io.mandate.election.internal.run to
            io.mandate.spring.boot;
    exports io.mandate.election.internal.shared to
            io.mandate.outbox,
            io.mandate.server,
            io.mandate.spring.boot,
            io.mandate.testkit;
    exports io.mandate.election.internal.shared.integration to
            io.mandate.cli,
            io.mandate.spring.boot,
            io.mandate.store.cassandra,
            io.mandate.store.consul,
            io.mandate.store.zookeeper,
            io.mandate.testkit;
    exports io.mandate.election.internal.stores.requests to
            io.mandate.testkit;
    exports io.mandate.election.internal.time to
            io.mandate.testkit;
}
