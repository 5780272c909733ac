package example.programs;

import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.item.database.builder.JdbcCursorItemReaderBuilder;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionTemplate;

/** Something that existing jobs do. A program is a list of moves. */
enum Move {
    AUTO_COMMIT(app -> app.note(app.jdbc, "alone")),
    TRANSACTION(app -> jdbc(app).execute(status -> app.note(app.jdbc, "one") + app.note(app.jdbc, "two"))),
    DUPLICATE_KEY(app -> app.jdbc.update("INSERT INTO customer VALUES (1, 'again')")),
    JDBC_BATCH(app -> app.jdbc.batchUpdate(insert(app), insert(app)).length),
    LOOP_WITH_CATCH(Move::loopWithCatch),
    REQUIRES_NEW(app -> jpa(app).execute(status -> {
        app.note(app.jdbc, "undone");
        app.apart("transactionManager", () -> app.note(app.jdbc, "audit"));
        throw new IllegalStateException("the outer transaction fails");
    })),
    SAVEPOINT(app -> jdbc(app).execute(status -> {
        Object before = status.createSavepoint();
        app.note(app.jdbc, "undone");
        status.rollbackToSavepoint(before);
        return app.note(app.jdbc, "kept");
    })),
    LISTENER_AFTER_COMMIT(app -> jdbc(app).execute(status -> {
        registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                app.apart("jdbcTransactions", () -> app.note(app.jdbc, "listener apart"));
                app.note(app.jdbc, "listener");
            }
        });
        return app.note(app.jdbc, "before listener");
    })),
    READ_ONLY(app -> {
        TransactionTemplate reading = jpa(app);
        reading.setReadOnly(true);
        return reading.execute(status -> count(app) + app.note(app.jdbc, "refused"));
    }),
    SERIALIZABLE(app -> {
        TransactionTemplate strict = jdbc(app);
        strict.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);
        return strict.execute(status -> app.note(app.jdbc, "after " + count(app)));
    }),
    SET_TRANSACTION(app -> jdbc(app).execute(status -> {
        app.jdbc.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
        return app.note(app.jdbc, "repeatable");
    })),
    CURSOR(Move::cursor),
    CLOSE_WITHOUT_COMMIT(app -> {
        try (Connection connection = app.dataSource("dataSource").getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            return statement.executeUpdate(insert(app));
        }
    }),
    SCRIPT(app -> execute(app, "BEGIN; " + insert(app) + "; COMMIT; " + insert(app))),
    SQL_COMMIT(app -> jdbc(app).execute(status -> {
        execute(app, insert(app), "COMMIT", insert(app));
        status.setRollbackOnly();
        return "half";
    })),
    TRANSACTION_ACROSS_BORROWINGS(
            app -> execute(app, "BEGIN", insert(app), "ROLLBACK", "BEGIN", insert(app), "COMMIT")),
    DDL(app ->
            execute(app, "CREATE TABLE IF NOT EXISTS made (id INT)", "ALTER TABLE made ADD c" + app.nextId() + " INT")),
    TRUNCATE(app -> execute(app, "TRUNCATE TABLE note")),
    VACUUM(app -> execute(app, app.databases.isPostgres ? "VACUUM note" : "ANALYZE TABLE note")),
    PROCEDURE(app -> execute(app, "CALL twice(" + app.nextId() + ")")),
    TEMPORARY_TABLE(app -> execute(
            app,
            "CREATE TEMPORARY TABLE scratch AS SELECT " + app.nextId() + " AS id",
            "INSERT INTO note SELECT id, 'scratch' FROM scratch",
            "DROP TABLE scratch")),
    JPA_PERSIST(app -> jpa(app).execute(status -> {
        Customer customer = new Customer();
        customer.id = app.nextId();
        entities(app).persist(customer);
        return customer.id;
    })),
    JPA_UPDATE(app -> jpa(app).execute(status -> entities(app).find(Customer.class, 2).secret = "s" + app.nextId())),
    JPA_MASK_IN_MEMORY(app -> entities(app).find(Customer.class, 1).secret = "masked"),
    MYBATIS(app -> notes(app, ExecutorType.SIMPLE).add(app.nextId())),
    MYBATIS_BATCH(app -> jdbc(app).execute(status -> {
        Application.Notes notes = notes(app, ExecutorType.BATCH);
        notes.add(app.nextId());
        notes.add(app.nextId());
        return notes.count();
    })),
    SPRING_BATCH(Move::springBatch),
    SECOND_DATA_SOURCE(app -> {
        DataSource archive = app.dataSource("archive");
        app.note(new JdbcTemplate(archive), "never committed");
        return new TransactionTemplate(new JdbcTransactionManager(archive))
                .execute(status -> app.note(new JdbcTemplate(archive), "archived") + app.note(app.jdbc, "moved"));
    }),
    TENANTS(app -> {
        for (String tenant : List.of("ash", "birch")) {
            Application.TENANT.set(tenant);
            try {
                app.note(new JdbcTemplate(app.dataSource("tenants")), tenant);
            } finally {
                Application.TENANT.remove();
            }
        }
        return "both";
    }),
    EXECUTOR(app -> Tasks.executor(app).submit(() -> app.note(app.jdbc, "task")).get()),
    ASYNC(app -> app.context
            .getBean(Application.Services.class)
            .later(() -> jpa(app).execute(status -> app.note(app.jdbc, "async")))
            .get()),
    TEMPLATE_STREAM(Streams::ofTemplate),
    TEMPLATE_STREAM_IN_TRANSACTION(app -> jdbc(app).execute(status -> Streams.ofTemplate(app))),
    CLIENT_STREAM(Streams::ofClient),
    CLIENT_STREAM_IN_TRANSACTION(app -> jpa(app).execute(status -> Streams.ofClient(app))),
    JPA_STREAM(Streams::ofOwnEntityManager),
    JPA_STREAM_IN_TRANSACTION(app -> jpa(app).execute(status -> Streams.ofJpa(app, entities(app)))),
    CONNECTION_OF_STATEMENTS(app -> Identity.follow(app, Identity::ofStatements)),
    STATEMENT_OF_RESULT_SETS(app -> Identity.follow(app, Identity::ofResultSets)),
    CONNECTION_OF_METADATA(app -> Identity.follow(app, Identity::ofMetadata)),
    STATEMENT_OF_METADATA_ROWS(app -> Identity.follow(app, Identity::ofMetadataRows)),
    STATEMENT_OF_GENERATED_KEYS(app -> Identity.follow(app, Identity::ofGeneratedKeys)),
    READING_LOGIN(app -> app.note(
            app.jdbc,
            "read "
                    + new JdbcTemplate(app.dataSource("reader"))
                            .queryForList("SELECT id FROM customer")
                            .size())),
    TENANT_TASKS(Tasks::ofTenants),
    LATE_TASK(Tasks::ofExecutor),
    LATE_ASYNC(Tasks::async),
    QUEUED_TASKS(Tasks::queued),
    TASK_OF_TASK(Tasks::ofTask),
    TASK_IN_TRANSACTION(Tasks::inTransaction),
    ONE_SHOT(Tasks::oneShot),
    CRON(Routines::cron),
    CRON_THAT_FIRES_LATE(Routines::cronThatFiresLate),
    PERIODIC(Routines::periodic),
    SELF_SCHEDULING(Routines::selfScheduling);

    /** The moves that leave {@link Leftovers}. */
    static final Set<Move> LEAVING_WORK = EnumSet.range(LATE_TASK, SELF_SCHEDULING);

    /** The moves whose work repeats, and so has no guard. */
    static final Set<Move> ROUTINES = EnumSet.range(CRON, SELF_SCHEDULING);

    private interface Action {
        Object on(Instance app) throws Exception;
    }

    @SuppressWarnings("ImmutableEnumChecker") // No action has a state.
    private final Action action;

    Move(Action action) {
        this.action = action;
    }

    Object on(Instance app) throws Exception {
        return action.on(app);
    }

    /** The first seeds are the moves alone, and later ones have two to five. */
    static List<Move> program(int seed) {
        Move[] all = values();
        SplittableRandom random = new SplittableRandom(seed);
        return seed < all.length
                ? List.of(all[seed])
                : IntStream.range(0, random.nextInt(2, 6))
                        .mapToObj(index -> all[random.nextInt(all.length)])
                        .toList();
    }

    private static TransactionTemplate jdbc(Instance app) {
        return app.transaction("jdbcTransactions");
    }

    private static TransactionTemplate jpa(Instance app) {
        return app.transaction("transactionManager");
    }

    private static EntityManager entities(Instance app) {
        return SharedEntityManagerCreator.createSharedEntityManager(app.context.getBean(EntityManagerFactory.class));
    }

    private static Application.Notes notes(Instance app, ExecutorType type) {
        return new SqlSessionTemplate(app.context.getBean(SqlSessionFactory.class), type)
                .getMapper(Application.Notes.class);
    }

    private static String insert(Instance app) {
        return "INSERT INTO note VALUES (" + app.nextId() + ", 'text')";
    }

    private static int count(Instance app) {
        return app.jdbc.queryForList("SELECT id FROM note").size();
    }

    private static int execute(Instance app, String... texts) {
        List.of(texts).forEach(app.jdbc::execute);
        return texts.length;
    }

    private static Object loopWithCatch(Instance app) {
        List<Integer> sent = new ArrayList<>();
        for (int order : List.of(1, 2, 3)) {
            try {
                jpa(app).executeWithoutResult(status -> {
                    app.note(app.jdbc, "order " + order);
                    if (order == 2) {
                        throw new IllegalArgumentException("no address");
                    }
                });
                sent.add(order);
            } catch (IllegalArgumentException goesOn) {
                sent.add(-order);
            }
        }
        return sent;
    }

    private static Object cursor(Instance app) throws Exception {
        int rows = 0;
        try (Connection connection = app.dataSource("dataSource").getConnection()) {
            connection.setAutoCommit(false);
            try (Statement statement = connection.createStatement()) {
                statement.setFetchSize(1);
                for (ResultSet row = statement.executeQuery("SELECT id FROM customer ORDER BY id"); row.next(); ) {
                    rows += app.note(app.jdbc, "customer " + row.getInt(1));
                }
            }
            connection.commit();
        }
        return rows;
    }

    private static Object springBatch(Instance app) throws Exception {
        JobRepository repository = app.context.getBean(JobRepository.class);
        // Spring Batch would mix up two applications in one JVM whose steps have the same name and id.
        var step = new StepBuilder("copy-" + UUID.randomUUID(), repository)
                .<Integer, Integer>chunk(2)
                .transactionManager(app.context.getBean(PlatformTransactionManager.class))
                .reader(new JdbcCursorItemReaderBuilder<Integer>()
                        .name("customers")
                        .dataSource(app.dataSource("dataSource"))
                        .sql("SELECT id FROM customer WHERE id < 4 ORDER BY id")
                        .rowMapper((row, index) -> row.getInt(1))
                        .build())
                .writer(chunk -> chunk.forEach(id -> app.note(app.jdbc, "batch " + id)))
                .build();
        return app.context
                .getBean(JobOperator.class)
                .start(
                        new JobBuilder("nightly", repository).start(step).build(),
                        new JobParametersBuilder()
                                .addString("run", UUID.randomUUID().toString())
                                .toJobParameters())
                .getStatus();
    }
}
