package io.mandate.verify.nemesis.application;

import io.mandate.fixtures.PostgresReplicas;
import io.mandate.fixtures.ServedStore;
import io.mandate.verify.nemesis.rig.Programs;
import io.mandate.verify.nemesis.worker.Place;
import io.mandate.verify.nemesis.worker.Worker;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.Pause;
import io.mandate.verify.process.ProcessCluster;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The stores of one scenario with a change: a table beside the ledgers, and if the plan needs them one node of Mandate,
 * or PostgreSQL with a synchronous standby.
 */
final class ChangedStores implements Closeable {
    private static final String TABLE = Place.TABLE + "mandate";

    /** Longer than a request and its repetition, and than what is left of a term. */
    private static final Duration STANDBY_CUT_OFF = Duration.ofSeconds(5);

    private final boolean onNode;
    private final Path backup;
    private final @Nullable ProcessCluster cluster;
    private final Stage stage;
    private final String first;

    ChangedStores(ChangePlan plan, Path scratch) throws Exception {
        Path own = Files.createTempDirectory(scratch, "stores");
        this.onNode = plan.onNode();
        this.backup = own.resolve("backup");
        this.cluster =
                plan.needsNode() ? ProcessCluster.of(StoreKind.node(), 1, own).start() : null;
        ServedStore servers;
        if (plan.change() == Change.SYNCHRONOUS_FAILOVER) {
            servers = synchronousReplicas();
            this.first = Place.SYNCHRONOUS + servers.address();
        } else {
            servers = cluster != null ? cluster.asStore() : noServers();
            this.first = onNode ? servers.address() : TABLE;
        }
        this.stage = Stage.around(onNode ? Setup.MANDATE : Setup.POSTGRESQL, servers, scratch);
    }

    private static ServedStore synchronousReplicas() throws Exception {
        PostgresReplicas replicas = new PostgresReplicas();
        PostgresReplicas.execute(
                replicas.primary(), "ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()");
        return ServedStore.postgres(replicas, STANDBY_CUT_OFF);
    }

    private static ServedStore noServers() {
        return ServedStore.of(List.of(), hosts -> TABLE, () -> () -> {}, () -> {});
    }

    Stage stage() {
        return stage;
    }

    /** The address of the store that the application begins on. The methods below change that store. */
    String first() {
        return first;
    }

    String other() {
        return onNode ? TABLE : stage.store().address();
    }

    void empty() throws SQLException {
        if (onNode) {
            replaceNode(() -> {});
        } else {
            execute("DELETE FROM mandate");
        }
    }

    /** Of a node this is a snapshot of its disk, so its revisions go back with it. */
    void backUp() throws SQLException {
        if (onNode) {
            node().process().suspend();
            Programs.run("cp", "-a", node().dataDirectory(), backup);
            node().process().resume();
        } else {
            execute("CREATE TABLE backup AS SELECT * FROM mandate");
        }
    }

    void putBack() throws SQLException {
        if (onNode) {
            replaceNode(() -> {
                Programs.run("cp", "-aT", backup, node().dataDirectory());
                Pause.of(Worker.TTL); // a restore must end the leases, or their holders renew keys that have come back
            });
        } else {
            execute("BEGIN; LOCK mandate; DELETE FROM mandate; INSERT INTO mandate SELECT * FROM backup; COMMIT");
        }
    }

    /** Cuts the standby off, and later promotes it. The old primary stays down. */
    void failOver() throws Exception {
        stage.store().failOver().begin();
    }

    private void replaceNode(Runnable fill) {
        node().kill9();
        node().wipe();
        fill.run();
        Objects.requireNonNull(cluster).restart(0);
    }

    private ClusterNode node() {
        return Objects.requireNonNull(cluster).node(0);
    }

    private void execute(String sql) throws SQLException {
        PostgresReplicas.execute(stage.database().getPostgresDatabase(), sql);
    }

    @Override
    public void close() throws IOException {
        stage.close();
    }
}
