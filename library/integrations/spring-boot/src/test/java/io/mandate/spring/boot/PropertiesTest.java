package io.mandate.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.spring.boot.autoconfigure.GuardProperties;
import io.mandate.spring.boot.autoconfigure.MandateProperties;
import io.mandate.spring.boot.autoconfigure.MoveProperties;
import io.mandate.spring.boot.autoconfigure.StoreProperties;
import io.mandate.spring.boot.internal.properties.JobSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.SystemEnvironmentPropertySource;

@Tag("integration")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class PropertiesTest {
    @AutoClose
    private final Instances instances = new Instances();

    private final ApplicationContextRunner application =
            Instances.runner().withPropertyValues("mandate.store.url=jdbc:h2:mem:" + UUID.randomUUID());

    private static List<String> lines(CapturedOutput log, String event) {
        return log.getAll().lines().filter(line -> line.contains(event)).toList();
    }

    @Test
    void everyDurationMayHaveSeveralUnits() {
        String[] properties = Stream.of(
                        "drain-timeout",
                        "elections.shop.drain-timeout",
                        "jobs.time-limit",
                        "guard.retention-age",
                        "move.timeout",
                        "store.timeout")
                .map(name -> "mandate." + name + "=${long}")
                .toArray(String[]::new);
        application
                .withPropertyValues(properties)
                .withPropertyValues("long=1m30s", "mandate.enabled=false")
                .run(context -> {
                    MandateProperties all = context.getBean(MandateProperties.class);
                    assertThat(Stream.of(
                                    all.drainTimeout(),
                                    Objects.requireNonNull(all.elections().get("shop"))
                                            .drainTimeout(),
                                    context.getBean(JobSettings.class).timeLimit(),
                                    context.getBean(GuardProperties.class).retentionAge(),
                                    context.getBean(MoveProperties.class).timeout(),
                                    context.getBean(StoreProperties.class).timeout()))
                            .containsOnly(Duration.ofSeconds(90));
                });
    }

    @Test
    void anUnknownPropertyBesideTheSectionsFailsStartup() {
        String name = "mandate.no-such-setting";

        application
                .withPropertyValues(name + "=true")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(UnboundConfigurationPropertiesException.class)
                        .hasMessageContaining(name));
    }

    @ConfigurationProperties("own")
    record Own(Duration timeout) {}

    @EnableConfigurationProperties(Own.class)
    static class WithOwn {}

    @Test
    void theApplicationsOwnDurationsStayThoseOfSpringBoot() {
        application
                .withUserConfiguration(WithOwn.class)
                .withPropertyValues("own.timeout=1m30s")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("own.timeout"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mandate.drain-timeout=30",
                "mandate.elections.shop.drain-timeout=3600",
                "mandate.guard.retention-age=7"
            })
    void aDurationWithoutAUnitStopsTheStart(String property) {
        application
                .withPropertyValues(property)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(property + " has no unit"));
    }

    @Test
    void anUnresolvedPlaceholderInTheElectionsNameStopsTheStart() {
        application
                .withPropertyValues("mandate.election=${UNSET_NAME}")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("mandate.election has an unresolved placeholder"));
        application
                .withPropertyValues("mandate.election=${UNSET_NAME:shop}")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void anEmbeddedNodeWithoutItsClusterStopsTheStart(@TempDir Path directory) {
        Instances.runner()
                .withPropertyValues("mandate.store.embedded.data-dir=" + directory)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("initial-cluster.default=http://localhost:2380"));
    }

    static class Imports {
        Imports(Elections elections) {
            elections.named("import").lock().closeAsync();
        }
    }

    @Test
    void aMisspeltElectionIsLoggedWithTheNamesThatExist(CapturedOutput log) {
        instances.start(
                "mandate.elections.shpo.ttl=9s mandate.elections.shop.ttl=9s mandate.elections.import.ttl=9s",
                Imports.class,
                WithLockTest.Orders.class);

        assertThat(lines(log, "election-settings-unused"))
                .singleElement()
                .asString()
                .contains("property=mandate.elections.shpo", "import", "order", "shop");
    }

    @Test
    void theSettingsOfALockApplyToAllItsKeys() {
        Duration remaining = instances
                .start("mandate.elections.order.ttl=10m", WithLockTest.Orders.class)
                .getBean(WithLockTest.Orders.class)
                .ship("7", () -> CurrentTerm.get().remaining());

        assertThat(remaining).isGreaterThan(Duration.ofMinutes(1));
    }

    @Test
    void aRemovedPropertyFailsStartupAlsoAsAVariable() {
        application
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource(
                                "systemEnvironment", Map.of("MANDATE_BEHAVE_LIKE", "0.0.3"))))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("has been removed"));
    }

    @Test
    void misspeltVariablesAreLoggedAndThoseOfOtherProgramsAreNot(CapturedOutput log) {
        Map<String, Object> variables =
                new HashMap<>(Map.of("MANDATE_DRAIN_TIMEOUT", "9s", "MANDATE_MOVE_ALSO_0", "a"));
        Stream.of("TLL", "PRIOIRTY", "JOBS_SPRED", "ELECTIONS_SHOP_TLL", "STORE_ADDRESS")
                .forEach(misspelt -> variables.put("MANDATE_" + misspelt, "secret"));
        Stream.of("TOKEN", "RUN", "JDBC_USER", "SERVICE_HOST", "PORT", "USER", "KEY")
                .forEach(foreign -> variables.put("MANDATE_" + foreign, "secret"));
        application
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables)))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(lines(log, "property-unknown"))
                .hasSize(5)
                .noneMatch(line -> line.contains("secret"))
                .anyMatch(line -> line.contains("name=MANDATE_TLL nearest=mandate.ttl"))
                .anyMatch(line -> line.matches(".*MANDATE_JOBS_SPRED.*known=.*mandate.jobs.time-limit.*"));
    }

    private ApplicationContextRunner withOutsideTheEnvironment(Map<String, String> values) {
        Properties outside = new Properties();
        outside.putAll(values);
        PropertySourcesPlaceholderConfigurer configurer = new PropertySourcesPlaceholderConfigurer();
        configurer.setProperties(outside);
        return application.withBean(PropertySourcesPlaceholderConfigurer.class, () -> configurer);
    }

    @ParameterizedTest
    @CsvSource({"guarded, false", "unguarded-data-sources, audit"})
    void aSettingOfJobsIsLoggedIfItIsOutsideTheEnvironment(String setting, String value, CapturedOutput log) {
        String name = "mandate.jobs." + setting;
        application
                .withPropertyValues(name + "=" + value)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(lines(log, "properties-ignored")).noneMatch(line -> line.contains(name));

        withOutsideTheEnvironment(Map.of(name, value))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(lines(log, "properties-ignored"))
                .anySatisfy(line -> assertThat(line).contains(name, "must be in the Environment"));
    }

    @Test
    void aConfigurerMayResolveAPlaceholder() {
        withOutsideTheEnvironment(Map.of("app.id", "shop"))
                .withPropertyValues("mandate.election=${app.id}")
                .run(context -> assertThat(
                                context.getBean(MandateProperties.class).election())
                        .isEqualTo("shop"));
    }

    @Test
    void propertiesOfASectionThatIsNotInUseAreLogged(CapturedOutput log) {
        application
                .withPropertyValues(
                        "mandate.store.embedded.name=a",
                        "mandate.store.jdbc.table=leases",
                        "mandate.move.above-token=7")
                .run(context -> assertThat(context).hasNotFailed());
        instances.start("mandate.store.timeout=2s");

        assertThat(lines(log, "properties-ignored"))
                .satisfiesExactly(
                        line -> assertThat(line).contains("mandate.store.embedded.name", "data-dir is not set"),
                        line -> assertThat(line).contains("mandate.move.above-token", "name is not set"),
                        line -> assertThat(line).contains("mandate.store.timeout", "a LeaseStore bean"));
    }
}
