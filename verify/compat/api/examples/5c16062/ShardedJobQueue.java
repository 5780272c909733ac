import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.partition.Partition;
import io.mandate.election.partition.PartitionShare;
import io.mandate.election.partition.PartitionWork;
import io.mandate.election.partition.Partitions;
import io.mandate.verify.api.Example;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;

public class ShardedJobQueue extends Example {
// As printed in docs/guides/partitions.md:
final class JobQueue implements PartitionWork {
    /** An amount to be booked. */
    record Job(long id, String account, long cents) {}

    private final DataSource database;

    JobQueue(DataSource database) {
        this.database = database;
    }

    /** From any process. */
    void submit(Partitions jobs, String account, long cents) throws SQLException {
        try (Connection connection = database.getConnection()) {
            String sql = "INSERT INTO job (part, account, cents) VALUES (?, ?, ?)";
            execute(connection, sql, jobs.partitionOf(account), account, cents);
        }
    }

    @Override
    public void run(Partition partition) throws Exception {
        String resource = "jobs-" + partition.index();
        JdbcGuard guard = JdbcGuard.on(database).resource(resource).build();
        while (!partition.drainRequested().isDone()) {
            Optional<Job> job = next(partition.index());
            if (job.isPresent()) {
                book(guard, partition.term(), job.get());
            } else {
                pause(partition);
            }
        }
    }

    private Optional<Job> next(int partition) throws SQLException {
        String sql = "SELECT id, account, cents FROM job WHERE part = ? AND NOT done ORDER BY id LIMIT 1";
        try (Connection connection = database.getConnection();
                PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setInt(1, partition);
            try (ResultSet row = statement.executeQuery()) {
                return row.next()
                        ? Optional.of(new Job(row.getLong(1), row.getString(2), row.getLong(3)))
                        : Optional.empty();
            }
        }
    }

    private void book(JdbcGuard guard, Term term, Job job) throws SQLException {
        guard.write(term, "job-" + job.id(), connection -> {
            String booking = "INSERT INTO booking (job, account, cents, member) VALUES (?, ?, ?, ?)";
            execute(connection, booking, job.id(), job.account(), job.cents(), term.candidate());
            execute(connection, "UPDATE job SET done = TRUE WHERE id = ?", job.id());
            return term.candidate();
        });
    }

    private static void pause(Partition partition) throws Exception {
        try {
            partition.drainRequested().get(50, MILLISECONDS);
        } catch (TimeoutException notAsked) {
            // Time to look for jobs again.
        }
    }

    private static void execute(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            statement.executeUpdate();
        }
    }
}
// End of the printed text.

    @Override
    public void run() throws Exception {
        DataSource database = dataSource;
        String hostName = "host-7";
        execute("CREATE TABLE job (id SERIAL, part INT, account VARCHAR, cents BIGINT, done BOOLEAN DEFAULT FALSE)");
        execute("CREATE TABLE booking (job BIGINT, account VARCHAR, cents BIGINT, member VARCHAR)");
        JdbcGuard.on(database).resource("jobs").build().createTables();
        new JobQueue(database).submit(Partitions.of(store, "jobs", 256), "alice", 1250);
// As printed in docs/guides/partitions.md:
try (PartitionShare share = Partitions.of(store, "jobs", 256).member(hostName).join(new JobQueue(database))) {
    untilAskedToStop();
}
// End of the printed text.
        assertThat(column("SELECT account || ' ' || member FROM booking")).containsExactly("alice host-7");
    }

    private void untilAskedToStop() throws Exception {
        await(() -> !column("SELECT job FROM booking").isEmpty());
    }
}
