package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.Term;
import io.mandate.election.internal.shared.RemovedProperty;
import io.mandate.election.store.LeaseStore;
import io.mandate.micrometer.ElectionMetrics;
import io.mandate.server.FreePorts;
import io.mandate.shedlock.MandateLockProvider;
import io.mandate.spring.boot.Instances.Journal;
import io.mandate.spring.boot.autoconfigure.MandateEndpoint;
import io.mandate.testkit.SimulatedStore;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.util.ReflectionTestUtils;

@Tag("integration")
@Timeout(120)
class AutoConfigurationTest {
    @AutoClose
    private final Instances instances = new Instances();

    private final DataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final ApplicationContextRunner onDatabase =
            Instances.runner().withBean(DataSource.class, () -> database).withBean(Journal.class);

    @Test
    void theDataSourceIsTheStoreAndNothingOptionalIsNeeded() {
        onDatabase
                .withPropertyValues("mandate.store.jdbc.table=leases")
                .withClassLoader(new FilteredClassLoader(
                        "io.micrometer.core",
                        "io.mandate.shedlock",
                        "io.mandate.spring.integration",
                        "io.mandate.server",
                        "org.springframework.jdbc"))
                .run(context -> {
                    Journal.await(context, "gained shop");
                    assertThat(new JdbcTemplate(database).queryForList("SELECT * FROM leases"))
                            .isNotEmpty();
                    assertThat(context).doesNotHaveBean(ElectionMetrics.class).doesNotHaveBean(LockProvider.class);
                });
    }

    @Test
    void anEmbeddedNodeIsTheStoreOfOthersByItsUrl(@TempDir Path directory) throws IOException {
        int port = FreePorts.one();
        String peerUrl = "http://127.0.0.1:" + FreePorts.one();
        String embedded = "mandate.store.embedded.";
        Instances.runner()
                .withBean(Journal.class)
                .withPropertyValues(
                        "mandate.candidate=host",
                        embedded + "data-dir=" + directory,
                        embedded + "listen-client-url=http://127.0.0.1:" + port,
                        embedded + "listen-peer-url=" + peerUrl,
                        embedded + "initial-cluster.default=" + peerUrl)
                .run(host -> {
                    Journal.await(host, "gained shop");
                    onDatabase
                            .withPropertyValues(
                                    "mandate.store.url=etcd://127.0.0.1:" + port, "mandate.store.timeout=30s")
                            .run(guest -> assertThat(guest.getBean(Elections.class)
                                            .named("shop")
                                            .join()
                                            .candidates()
                                            .join())
                                    .contains("host"));
                });
        assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
                .isInstanceOf(ConnectException.class);
    }

    @Test
    void aDatabaseAtAUrlHasTheSameTableAsTheDataSourceWouldHave() {
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        onDatabase
                .withPropertyValues("mandate.store.url=" + url, "mandate.store.jdbc.table=leases")
                .run(context -> {
                    Journal.await(context, "gained shop");
                    assertThat(new JdbcTemplate(new DriverManagerDataSource(url)).queryForList("SELECT * FROM leases"))
                            .isNotEmpty();
                });
    }

    @Test
    void theVariableOfTheCommandLineNamesTheStoreUnlessThereIsAnother() {
        ApplicationContextInitializer<ConfigurableApplicationContext> variable = context -> context.getEnvironment()
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource(
                        "systemEnvironment", Map.of("MANDATE_STORE", "jdbc:h2:mem:" + UUID.randomUUID())));
        Instances.runner()
                .withBean(Journal.class)
                .withInitializer(variable)
                .run(context -> Journal.await(context, "gained shop"));

        onDatabase.withInitializer(variable).run(context -> {
            Journal.await(context, "gained shop");
            assertThat(new JdbcTemplate(database).queryForList("SELECT * FROM mandate"))
                    .isNotEmpty();
        });
    }

    @Test
    void wrongPropertiesAreReportedWithTheirRemedy() {
        assertReports(onDatabase.withPropertyValues("mandate.electon=x"), "mandate.electon");
        assertReports(Instances.runner(), "Set mandate.store.url");
        assertReports(onDatabase.withPropertyValues("mandate.store.url=redis://host"), "add the adapter");
        assertReports(onDatabase.withPropertyValues("mandate.store.url="), "no scheme");
        assertReports(onDatabase.withPropertyValues("mandate.ttl=5ms"), "Correct the properties mandate.*");
        assertReports(onDatabase.withPropertyValues("mandate.drain-timeout=1h30"), "mandate.drain-timeout");
        assertReports(onDatabase.withPropertyValues("mandate.drain-timeout=-"), "mandate.drain-timeout");
        assertReports(onDatabase.withPropertyValues("mandate.jobs.spraed=true"), "mandate.jobs.spraed");
        assertReports(onDatabase.withPropertyValues("mandate.elections.shop.ttl=5ms"), "mandate.* of election 'shop'");
        assertReports(
                onDatabase
                        .withPropertyValues("mandate.store.url=etcd://host")
                        .withClassLoader(new FilteredClassLoader("io.netty")),
                "netty.version");
        assertReports(onDatabase.withPropertyValues("mandate.store.uri=etcd://host"), "mandate.store.uri");
    }

    @Test
    void anApplicationWithItsOwnElectionsMayHaveItsOwnPropertiesButNotTheRemovedOne() {
        Elections own = name -> Election.on(SimulatedStore.inMemory()).name(name);
        ApplicationContextRunner application = onDatabase.withBean(Elections.class, () -> own);

        application
                .withPropertyValues("mandate.prefix=eu")
                .run(context -> assertThat(context).hasNotFailed());
        application
                .withPropertyValues(RemovedProperty.NAME + "=0.0.5")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("has been removed"));
    }

    private static void assertReports(ApplicationContextRunner application, String text) {
        List<FailureAnalyzer> analyzers = SpringFactoriesLoader.forDefaultResourceLocation()
                .load(FailureAnalyzer.class, (type, name, needsContext) -> {});
        application.run(context -> assertThat(analyzers.stream()
                        .map(analyzer -> analyzer.analyze(Objects.requireNonNull(context.getStartupFailure(), text)))
                        .filter(Objects::nonNull))
                .anySatisfy(report ->
                        assertThat(report.getDescription() + report.getAction()).contains(text)));
    }

    @Test
    void propertiesHaveMetadata() throws IOException {
        List<String> all = new ArrayList<>();
        for (Resource file : new PathMatchingResourcePatternResolver()
                .getResources("classpath*:META-INF/spring-configuration-metadata.json")) {
            all.add(file.getContentAsString(StandardCharsets.UTF_8));
        }
        assertThat(all.stream().filter(text -> text.contains("mandate.ttl")))
                .singleElement()
                .asString()
                .contains("mandate.store.jdbc.table", "how long a dead leader", "kubernetes:");
    }

    @Test
    void aFollowerIsHealthyAndAnInstanceWithoutItsStoreIsNot() {
        String exposed = "management.endpoints.web.exposure.include=mandate ";
        ApplicationContext leader = instances.start(exposed + "mandate.candidate=one");
        Journal.await(leader, "gained shop");
        ApplicationContext follower = instances.start(exposed + "mandate.ttl=3s");
        MandateEndpoint endpoint = follower.getBean(MandateEndpoint.class);
        assertThat(health(leader)).startsWith("UP").contains("shop=LEADING");
        assertThat(health(follower)).startsWith("UP");
        assertThat(endpoint.elections().toString())
                .contains("leader=one")
                .containsPattern("token=(\\d+), tokenString=\\1\\b");
        assertThatThrownBy(() -> endpoint.resign("shoe")).hasMessageContaining("[shop]");

        leader.getBean(MandateEndpoint.class).resign("shop");
        Journal.await(leader, "lost RESIGNED");
        follower.getBean(LeaseStore.class).close();

        assertThat(health(follower)).startsWith("DOWN").contains("closed");
        assertThat(endpoint.elections().toString()).contains("error=");
    }

    /** Its type differs between the lines of Boot. */
    private static String health(ApplicationContext instance) {
        return String.valueOf(
                ReflectionTestUtils.<Object>invokeMethod(instance.getBean("mandateHealthIndicator"), "health"));
    }

    @EnableSchedulerLock(defaultLockAtMostFor = "1m")
    static class Locked {
        @SchedulerLock(name = "report")
        public Term term() {
            return MandateLockProvider.currentTerm();
        }
    }

    @Test
    void shedLockAndSpringIntegrationFindTheirBeans() {
        ApplicationContext instance = instances.start("", Locked.class);
        Locked locked = instance.getBean(Locked.class);
        long first = locked.term().token();

        assertThat(locked.term().token()).isGreaterThan(first);
        assertThat(instance.getBeanNamesForType(LockRegistry.class)).containsExactly("mandateLockRegistry");
    }
}
