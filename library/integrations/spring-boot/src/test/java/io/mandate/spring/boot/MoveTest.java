package io.mandate.spring.boot;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.LockHandle;
import io.mandate.election.MissedRuns;
import io.mandate.election.Term;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.autoconfigure.MandateAutoConfiguration;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import io.mandate.spring.boot.jdbc.TransactionalGuard;
import io.mandate.spring.boot.jdbc.TransactionalGuards;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** Rolling deployments with {@code mandate.move.*}. The job has no {@code once}, so a repeated slot shows. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class MoveTest {
    private static final long PERIOD_MILLIS = 200;
    private static final String PLAIN = "mandate.enabled=true";
    private static final String MOVING =
            "mandate.store.jdbc.table=elections mandate.move.from.jdbc.table=mandate mandate.move.name=first";

    static class Mails {
        @SchedulerLock(name = "${mails.lock:mails}")
        public void send() {}

        @SchedulerLock(name = "reports")
        public void report() {}
    }

    /** Makes a locked call while the beans are created, long before the move. */
    record EarlyCall(long token) {
        @Autowired
        EarlyCall(Billing billing) {
            this(billing.ship(7));
        }
    }

    @EnableTransactionManagement
    static class Billing {
        private final TransactionalGuard invoices;
        private final TransactionalGuard parcels;
        private final JdbcTemplate jdbc;

        Billing(TransactionalGuards guards, DataSource dataSource) {
            this.invoices = guards.of("invoices");
            this.parcels = guards.of("parcels");
            this.jdbc = new JdbcTemplate(dataSource);
        }

        @LeaderScheduled(name = "bill", fixedRate = PERIOD_MILLIS + "ms", missedRuns = MissedRuns.CATCH_UP)
        @Transactional
        public void bill(Term term, Instant slot) {
            invoices.fence(term);
            jdbc.update("INSERT INTO invoice VALUES (?, ?)", slot.toEpochMilli() / PERIOD_MILLIS, term.candidate());
        }

        @WithLock(name = "parcel", key = "#p0")
        @Transactional
        public long ship(int id) {
            parcels.fence(CurrentTerm.get());
            return CurrentTerm.get().token();
        }
    }

    private final DataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final List<AnnotationConfigApplicationContext> started = new ArrayList<>();

    @BeforeEach
    void createTable() {
        jdbc.execute("CREATE TABLE invoice (slot BIGINT, writer VARCHAR)");
    }

    @AfterEach
    void close() {
        started.forEach(AnnotationConfigApplicationContext::close);
    }

    private AnnotationConfigApplicationContext start(String name, String properties, Class<?>... beans) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of("spring.application.name=shop", "mandate.candidate=" + name, "mandate.move.timeout=1m")
                .and(properties.split(" "))
                .applyTo(context);
        context.registerBean(DataSource.class, () -> database);
        context.registerBean(
                JdbcTransactionManager.class, () -> new JdbcTransactionManager(context.getBean(DataSource.class)));
        context.register(Billing.class, AopAutoConfiguration.class, MandateAutoConfiguration.class);
        Stream.of(beans).forEach(context::register);
        context.refresh();
        started.add(context);
        return context;
    }

    private void awaitWritesOf(String writer) {
        eventually(
                "writes of " + writer,
                () -> jdbc.queryForList("SELECT slot FROM invoice WHERE writer = ?", Long.class, writer),
                slots -> slots.size() >= 3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mandate.store.jdbc.table=elections mandate.move.from.jdbc.table=mandate",
                "spring.application.name=store mandate.move.former-election=shop",
                "mandate.jobs.spread=true"
            })
    void theNewDeploymentGoesOnWithTheNextSlotAndWithTheLocks(String change) {
        AnnotationConfigApplicationContext old = start("old", "mandate.enabled=true");
        long ofOldLock = old.getBean(Billing.class).ship(7);
        awaitWritesOf("old");

        AnnotationConfigApplicationContext next = start("new", change + " mandate.move.name=first");
        old.close();
        awaitWritesOf("new");

        List<Long> slots = jdbc.queryForList("SELECT slot FROM invoice ORDER BY slot", Long.class);
        assertThat(slots)
                .isEqualTo(LongStream.range(slots.get(0), slots.get(0) + slots.size())
                        .boxed()
                        .toList());
        assertThat(next.getBean(Billing.class).ship(7)).isGreaterThan(ofOldLock);
    }

    @Test
    void theFormerStoreIsNotOpenedOnceTheMoveIsMade() {
        AnnotationConfigApplicationContext first = start("first", "mandate.move.name=first");
        awaitWritesOf("first");
        Election election =
                first.getBean(ApplicationCandidates.class).in("").election().orElseThrow();
        assertThat(eventually("a term", () -> election.history().join(), terms -> !terms.isEmpty()))
                .as("no term before the move")
                .allMatch(term -> term.token() > Integer.MAX_VALUE);
        first.close();

        start("second", "mandate.move.name=first mandate.move.from.url=gone:");

        awaitWritesOf("second");
    }

    @Test
    void aMoveWithoutANameOrWithAMisspeltPropertyStopsTheStart() {
        assertThatThrownBy(() -> start("a", "mandate.move.former-election=store"))
                .hasStackTraceContaining("Set mandate.move.name");
        assertThatThrownBy(() -> start("a", "mandate.move.name=first mandate.move.from.ulr=x"))
                .hasStackTraceContaining("mandate.move.from.ulr");
    }

    @Test
    void anInstanceThatKnowsTheNextStoreTakesItsLocksAndRunsItsJobsThere() {
        AnnotationConfigApplicationContext old = start("old", "mandate.move.to.jdbc.table=elections");
        awaitWritesOf("old");

        AnnotationConfigApplicationContext next = start("new", MOVING);
        long ofNew = next.getBean(Billing.class).ship(7);
        next.close();

        assertThat(old.getBean(Billing.class).ship(7)).isGreaterThan(ofNew);
        assertThat(health(old)).startsWith("UP");
        jdbc.update("UPDATE invoice SET writer = 'earlier'");
        awaitWritesOf("old");
        assertThat(jdbc.queryForList("SELECT slot FROM invoice", Long.class)).doesNotHaveDuplicates();
    }

    @Test
    void anInstanceThatIsLeftBehindNamesTheMoveInItsCallsAndItsHealth() {
        AnnotationConfigApplicationContext old = start("old", PLAIN);
        Lock ofRegistry = old.getBean(LockRegistry.class).obtain("7");

        start("new", MOVING);

        assertThatThrownBy(() -> old.getBean(Billing.class).ship(7))
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessageContaining("move 'first'");
        Stream.<ThrowingCallable>of(ofRegistry::lock, ofRegistry::tryLock, ofRegistry::lockInterruptibly)
                .forEach(call -> assertThatThrownBy(call)
                        .isInstanceOf(CannotAcquireLockException.class)
                        .hasMessageContaining("move 'first'"));
        assertThat(health(old)).startsWith("DOWN").contains("move 'first'");
    }

    @Test
    void aStartWhoseMoveTimesOutLeavesTheLocksWhereTheyWere() {
        AnnotationConfigApplicationContext old = start("old", PLAIN);
        try (Election export = old.getBean(Elections.class).named("zip").join();
                Leadership busy = export.lead().join()) {
            eventually("the term's history", () -> export.history().join(), terms -> !terms.isEmpty());

            assertThatThrownBy(() -> start("new", MOVING + " mandate.move.also=parcel,zip mandate.move.timeout=2s"))
                    .hasStackTraceContaining("changed nothing");

            assertThat(old.getBean(Billing.class).ship(7)).isLessThan(Integer.MAX_VALUE);
            assertThat(busy.term().remaining()).isPositive();
        }
    }

    @Test
    void aLockedCallBeforeTheMoveIsMadeInTheFormerStore() {
        long ofOld = start("old", PLAIN).getBean(Billing.class).ship(7);

        assertThat(start("new", MOVING, EarlyCall.class)
                        .getBean(EarlyCall.class)
                        .token())
                .isEqualTo(ofOld + 1);
    }

    @Test
    void theLocksOfShedLockAndOfTheRegistryStayHeld() {
        AnnotationConfigApplicationContext old = start("old", PLAIN, Mails.class);
        shedLock(old, "mails").orElseThrow().unlock();
        Lock held = old.getBean(LockRegistry.class).obtain("7");
        assertThat(held.tryLock()).isTrue();

        AnnotationConfigApplicationContext next = start("new", MOVING, Mails.class);

        assertThat(shedLock(next, "mails")).isEmpty();
        assertThatThrownBy(() -> shedLock(old, "reports")).hasMessageContaining("move 'first'");
        assertThat(shedLock(old, "of another application")).isPresent();
        Lock wanted = next.getBean(LockRegistry.class).obtain("7");
        assertThat(wanted.tryLock()).isFalse();
        held.unlock();
        assertThat(wanted.tryLock()).isTrue();
        wanted.unlock();
    }

    private static Optional<LockHandle> lockInCode(AnnotationConfigApplicationContext context, String name)
            throws InterruptedException {
        return lockInCode(context, name, Duration.ofSeconds(30));
    }

    private static Optional<LockHandle> lockInCode(
            AnnotationConfigApplicationContext context, String name, Duration wait) throws InterruptedException {
        return context.getBean(Elections.class).named(name).lock().tryAcquire(wait);
    }

    @ParameterizedTest
    @ValueSource(strings = {"payout", "order/17"})
    void aLockThatIsBuiltInCodeMovesAtItsFirstUse(String name) throws InterruptedException {
        AnnotationConfigApplicationContext old = start("old", "mandate.move.to.jdbc.table=elections");
        LockHandle held = lockInCode(old, name).orElseThrow();
        AnnotationConfigApplicationContext next = start("new", MOVING);

        assertThat(lockInCode(next, name, Duration.ofMillis(500))).isEmpty();
        held.close();

        try (LockHandle moved = next.getBean(Elections.class).named(name).lock().acquire()) {
            assertThat(moved.term().token()).isGreaterThan(held.term().token());
            assertThat(lockInCode(old, name, Duration.ofMillis(500))).isEmpty();
        }
    }

    @Test
    void aLockThatIsBuiltInCodeWorksAndWarnsIfTheFormerStoreIsGone(CapturedOutput log) throws InterruptedException {
        start("first", "mandate.move.name=first").close();
        AnnotationConfigApplicationContext next =
                start("second", "mandate.move.name=first mandate.move.from.url=gone:");

        assertThat(lockInCode(next, "order/1")).isPresent();
        assertThat(lockInCode(next, "order/2")).isPresent();

        assertThat(log.toString()).containsOnlyOnce("add order to mandate.move.also");
    }

    @Test
    void theFirstDeploymentWarnsOfANameInCodeThatIsNotListed(CapturedOutput log) {
        Elections elections = start("old", "mandate.move.to.jdbc.table=elections mandate.move.also=order")
                .getBean(Elections.class);

        elections.named("order/1");
        elections.named("parcel/1");
        assertThat(log.toString()).doesNotContain("move-omits-name");
        elections.named("rare");
        assertThat(log.toString()).contains("add rare to mandate.move.also");
    }

    @Test
    void anExceptedNameStaysInTheFormerStore() {
        Lock ofOld = start("old", PLAIN).getBean(LockRegistry.class).obtain("7");

        start("new", MOVING + " mandate.move.except=locks");

        assertThat(ofOld.tryLock()).isTrue();
        ofOld.unlock();
    }

    @Test
    void aLockThatAnEarlierMoverHasLeftOutIsMovedByTheNextStart() {
        Lock ofOld = start("old", PLAIN).getBean(LockRegistry.class).obtain("7");
        start("first", MOVING + " mandate.move.except=locks");

        start("second", MOVING);

        assertThatThrownBy(ofOld::tryLock).hasMessageContaining("move 'first'");
    }

    @Test
    void aMoveWithoutASourceCoversTheRegistryAndAnOwnLockCannotBeExcepted() {
        LeaseStore store = start("new", "mandate.move.name=restored").getBean(LeaseStore.class);

        assertThat(StoredElections.tokenOffset(store, "locks/7")
                        .toCompletableFuture()
                        .join())
                .isPositive();
        assertThatThrownBy(() -> start("a", MOVING + " mandate.move.except=parcel"))
                .hasStackTraceContaining("a holder in each store");
    }

    private static Optional<SimpleLock> shedLock(AnnotationConfigApplicationContext context, String name) {
        return context.getBean(LockProvider.class)
                .lock(new LockConfiguration(Instant.now(), name, Duration.ofHours(2), Duration.ofHours(1)));
    }

    /** By reflection, because the type of the indicator depends on the version of Spring Boot. */
    private static String health(AnnotationConfigApplicationContext context) {
        Object health = ReflectionTestUtils.invokeMethod(context.getBean("mandateHealthIndicator"), "health");
        return String.valueOf(health);
    }
}
