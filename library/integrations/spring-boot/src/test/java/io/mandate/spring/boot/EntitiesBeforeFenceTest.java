package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.spring.boot.jdbc.TransactionalGuards;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.PostLoad;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.ParamDef;
import org.hibernate.stat.Statistics;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * E14 for entities. Each test is a request with open-in-view, in which plain SQL stands for the lock's last holder, so
 * every fence refreshes.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class EntitiesBeforeFenceTest {
    private static final String ALWAYS = "mandate.guard.always-refresh-entities=true";

    @Entity(name = "Account")
    @FilterDef(name = "from", parameters = @ParamDef(name = "first", type = Integer.class))
    public static class Account {
        @Id
        int id;

        Integer balance;
        String note;
        Instant seen;
        Address address;

        @Column(precision = 9, scale = 2)
        BigDecimal rate;

        @Convert(converter = AsText.class)
        StringBuilder withoutEquals;

        @ManyToOne(fetch = FetchType.LAZY)
        Account parent;

        @OneToOne(mappedBy = "closes")
        Payout last;

        @OneToMany(mappedBy = "account", cascade = CascadeType.ALL)
        @Filter(name = "from", condition = "id >= :first")
        List<Payout> payouts = new ArrayList<>();

        @ElementCollection
        Set<String> tags = new HashSet<>();

        @ElementCollection
        @OrderColumn
        List<String> steps = new ArrayList<>();

        @ElementCollection
        Map<String, Integer> caps = new HashMap<>();
    }

    @Embeddable
    public static class Address {
        @Nullable
        String town;
    }

    @Entity(name = "Payout")
    public static class Payout {
        @Id
        int id;

        Integer amount;

        @Version
        int version;

        @ManyToOne
        Account account;

        @OneToOne
        Account closes;
    }

    @Entity(name = "Report")
    public static class Report {
        @Id
        int id;
    }

    @Entity(name = "Voucher")
    public static class Voucher {
        @Id
        int id;

        int cents;
        transient int euros;

        @PostLoad
        void derive() {
            euros = cents / 100;
        }
    }

    public static class AsText implements AttributeConverter<StringBuilder, String> {
        @Override
        public String convertToDatabaseColumn(StringBuilder value) {
            return String.valueOf(value);
        }

        @Override
        public StringBuilder convertToEntityAttribute(String text) {
            return new StringBuilder(String.valueOf(text));
        }
    }

    @EnableTransactionManagement
    static class Database {
        @Bean
        DriverManagerDataSource dataSource() {
            return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create-only"));
            factory.setManagedTypes(PersistenceManagedTypes.of(
                    Account.class.getName(), Payout.class.getName(), Report.class.getName(), Voucher.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }
    }

    static class Locks {
        @WithLock(name = "account", key = "#p0")
        @Transactional
        public void run(int key, Runnable work) {
            work.run();
        }

        @WithLock(name = "ledger", guarded = false)
        @Transactional
        public void withoutGuard(Runnable work) {
            work.run();
        }
    }

    private final Instances instances = new Instances();
    private final ApplicationContext context = instances.start("mandate.ttl=1m " + ALWAYS, Database.class, Locks.class);
    private final Locks locks = context.getBean(Locks.class);
    private final TransactionalGuards guards = context.getBean(TransactionalGuards.class);
    private final EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
    private final JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource(
            context.getBean(DriverManagerDataSource.class).getUrl()));
    private EntityManager entities;
    private Account account;

    @BeforeEach
    void beginRequest() {
        Stream.of("Account_tags", "Account_steps", "Account_caps", "Payout", "Account")
                .forEach(table -> other.update("DELETE FROM " + table));
        other.update("""
                INSERT INTO Account (id, balance) VALUES (1, 100), (2, 0);
                INSERT INTO Payout (id, version, account_id) VALUES (1, 0, 1);
                INSERT INTO Account_tags (Account_id, tags) VALUES (1, 'new');
                INSERT INTO Account_steps (Account_id, steps_ORDER, steps) VALUES (1, 0, 'a'), (1, 1, 'b');
                INSERT INTO Account_caps (Account_id, caps_KEY, caps) VALUES (1, 'day', 5)
                """);
        entities = factory.createEntityManager();
        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
        account = entities.find(Account.class, 1);
    }

    @AfterEach
    void endRequest() {
        TransactionSynchronizationManager.unbindResource(factory);
        entities.close();
    }

    @AfterAll
    void stop() {
        instances.close();
    }

    private void fenced(Runnable work) {
        fenced(1, work);
    }

    private void fenced(int key, Runnable work) {
        locks.run(key, () -> {
            guards.of("account-" + key).fence(CurrentTerm.get());
            work.run();
        });
    }

    private String stored(String expression) {
        return other.queryForObject("SELECT " + expression + " FROM Account WHERE id = 1", String.class);
    }

    private Payout payout(int id) {
        Payout payout = new Payout();
        payout.id = id;
        payout.account = account;
        return payout;
    }

    @Test
    void anEntityShowsWhatTheLastHolderWroteAndKeepsItsOwnChanges() {
        account.note = "mine";
        account.payouts.add(payout(2));
        other.update("UPDATE Account SET balance = 30, town = 'Bern', parent_id = 2 WHERE id = 1");
        other.update("UPDATE Payout SET closes_id = 1");

        fenced(() -> {
            assertThat(entities.find(Account.class, 1)).isSameAs(account);
            assertThat(account.last).isNotNull().isSameAs(entities.find(Payout.class, 1));
            account.balance -= 10;
        });

        assertThat(stored("CONCAT(balance, note, town, parent_id)")).isEqualTo("20mineBern2");
        assertThat(stored("(SELECT COUNT(*) FROM Payout)")).isEqualTo("2");
    }

    @Test
    void aLaterFenceReadsAgainAndWritesNothingBack() {
        Payout payout = entities.find(Payout.class, 1);
        fenced(2, () -> {
            other.update("UPDATE Payout SET amount = 7, version = 1");
            fenced(() -> assertThat(payout.amount).isEqualTo(7));
        });

        assertThat(stored("(SELECT version FROM Payout)")).isEqualTo("1");
    }

    @Test
    void anAttributeThatBothHaveChangedAlikeIsAConflictAndTheRetryPasses() {
        account.balance -= 70;
        other.update("UPDATE Account SET balance = 30");

        assertThatThrownBy(() -> fenced(() -> {}))
                .isInstanceOf(ConcurrencyFailureException.class)
                .hasMessageContaining("Account.balance of id 1");
        fenced(() -> entities.find(Account.class, 1).balance -= 1);
        assertThat(stored("balance")).isEqualTo("29");
    }

    @Test
    void aVersionStillRefusesAWriteThatRestsOnTheEarlierRead() {
        Payout payout = entities.find(Payout.class, 1);
        other.update("UPDATE Payout SET amount = 7, version = 1");

        assertThatThrownBy(() -> fenced(() -> payout.amount = 1)).isInstanceOf(OptimisticLockingFailureException.class);
    }

    @Test
    void aReadOnlyEntityThatDiffersIsAConflict() {
        entities.unwrap(Session.class).setReadOnly(account, true);
        other.update("UPDATE Account SET balance = 30");

        assertThatThrownBy(() -> fenced(() -> {})).isInstanceOf(ConcurrencyFailureException.class);
    }

    @Test
    void aDeletedRowIsAConflictOnlyForWhoeverAsksForIt() {
        entities.find(Payout.class, 1);
        other.update("DELETE FROM Payout");

        fenced(() -> account.balance = 5);
        assertThatThrownBy(() -> fenced(() -> entities.find(Payout.class, 1)))
                .isInstanceOf(ConcurrencyFailureException.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "payouts | INSERT INTO Payout (id, version, account_id) VALUES (2, 0, 1)",
                "payouts | UPDATE Payout SET account_id = 2",
                "payouts | DELETE FROM Payout",
                "withoutEquals | UPDATE Account SET withoutEquals = 'x'",
                "tags | UPDATE Account_tags SET tags = 'old'",
                "steps | UPDATE Account_steps SET steps_ORDER = 1 - steps_ORDER",
                "caps | UPDATE Account_caps SET caps_KEY = 'week'"
            })
    void aCollectionOrMutableValueThatHasChangedIsAConflict(String collection, String change) {
        assertThat(account.payouts.size() + account.tags.size() + account.steps.size() + account.caps.size())
                .isEqualTo(5);
        fenced(() -> {});
        other.update(change);

        locks.run(1, () -> guards.of("account-1").keepingEntities().fence(CurrentTerm.get()));
        assertThatThrownBy(() -> fenced(() -> {}))
                .isInstanceOf(ConcurrencyFailureException.class)
                .hasMessageContaining("Account." + collection);
    }

    @Test
    void theRequestsOwnWritesAreNoConflict() {
        assertThat(account.payouts).hasSize(1);
        for (int round = 2; round < 5; round++) {
            Payout unlisted = payout(round);
            account.seen = Instant.ofEpochSecond(round, 123_456_789);
            account.rate = new BigDecimal(round + ".005");
            account.withoutEquals.append(round);
            account.tags.add("tag " + round);
            account.steps.add(0, "step");
            account.payouts.add(payout(10 + round));
            fenced(() -> {
                entities.persist(unlisted);
                fenced(2, entities::flush);
                fenced(3, () -> {});
            });
        }

        assertThat(stored("CONCAT(rate, withoutEquals, (SELECT COUNT(*) FROM Payout))"))
                .isEqualTo("4.01null2347");
    }

    @Test
    void aFilteredCollectionIsNoConflict() {
        entities.unwrap(Session.class).enableFilter("from").setParameter("first", 2);
        assertThat(account.payouts).isEmpty();

        fenced(() -> assertThat(account.payouts).isEmpty());
    }

    @Test
    void manyEntitiesTakeFewQueriesAndOnlyAtTheFirstPassOfAFence() {
        other.update("INSERT INTO Payout (id, version) SELECT x, 0 FROM SYSTEM_RANGE(2, 1000)");
        entities.createQuery("FROM Payout", Payout.class).getResultList();
        Statistics statistics = factory.unwrap(SessionFactory.class).getStatistics();
        statistics.setStatisticsEnabled(true);

        fenced(() -> {
            long queries = statistics.getPrepareStatementCount();
            assertThat(queries).isBetween(2L, 10L);
            fenced(() -> assertThat(statistics.getPrepareStatementCount()).isEqualTo(queries));
        });
    }

    @Test
    void aLockWithoutAGuardWarnsOnceOfEarlierEntities(CapturedOutput log) {
        fenced(() -> {});
        entities.clear();
        locks.withoutGuard(() -> {
            entities.find(Account.class, 1);
            locks.withoutGuard(() -> {});
        });
        assertThat(log.getAll()).doesNotContain("read-before-lock");

        locks.withoutGuard(() -> {});
        locks.withoutGuard(() -> {});

        assertThat(log.getAll()).containsOnlyOnce("read-before-lock").contains("Locks.withoutGuard");
    }

    @Test
    void anEntityWithDerivedStateIsAConflict() {
        other.update("INSERT INTO Voucher (id, cents) VALUES (1, 100)");
        assertThat(entities.find(Voucher.class, 1).euros).isOne();
        other.update("UPDATE Voucher SET cents = 0");

        assertThatThrownBy(() -> fenced(() -> {})).hasMessageContaining("Voucher.cents");
    }

    /** The row that comes back stands for one that a soft delete has hidden. */
    @Test
    void anEntityWhoseRowWasGoneIsNotWritten() {
        Account gone = entities.find(Account.class, 2);
        other.update("DELETE FROM Account WHERE id = 2");

        assertThatThrownBy(() -> fenced(() -> {
                    other.update("INSERT INTO Account (id) VALUES (2)");
                    gone.balance = 5;
                }))
                .hasMessageContaining("Account of id 2");
    }

    @Test
    void anEntityWithoutATableIsLogged(CapturedOutput log) {
        other.execute("DROP TABLE Report");
        entities.createNativeQuery("SELECT 1 AS id", Report.class).getResultList();

        fenced(() -> account.balance = 5);

        assertThat(stored("balance")).isEqualTo("5");
        assertThat(log.getAll()).containsPattern("entities-older-than-fence entity=.*Report");
    }

    @Test
    void whatTheDatabaseMakesOfThisTransactionsWriteIsNoConflict() {
        locks.run(1, () -> {
            account.note = "first";
            entities.createQuery("UPDATE Account a SET a.note = UPPER(a.note)").executeUpdate();
            account.note = "second";
            fenced(() -> {});
        });

        assertThat(stored("note")).isEqualTo("second");
    }

    @Test
    void aPropertyLeavesAllEntitiesAsTheyAre() {
        try (Instances others = new Instances()) {
            assertThat(centsAfterOwnUpdate(others.start(
                            ALWAYS + " mandate.guard.refresh-entities=false", Database.class, Locks.class)))
                    .isEqualTo(100);
        }
    }

    private static int centsAfterOwnUpdate(ApplicationContext application) {
        EntityManager its =
                SharedEntityManagerCreator.createSharedEntityManager(application.getBean(EntityManagerFactory.class));
        AtomicInteger cents = new AtomicInteger();
        application.getBean(Locks.class).run(1, () -> {
            its.createNativeQuery("INSERT INTO Voucher (id, cents) VALUES (1, 100)")
                    .executeUpdate();
            Voucher voucher = its.find(Voucher.class, 1);
            its.createNativeQuery("UPDATE Voucher SET cents = 0").executeUpdate();
            application.getBean(TransactionalGuards.class).of("account-1").fence(CurrentTerm.get());
            cents.set(voucher.cents);
        });
        return cents.get();
    }
}
