package io.mandate.spring.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.DistributedLock;
import io.mandate.election.Election;
import io.mandate.election.LockHandle;
import io.mandate.election.spi.TermVariables;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class VariablesOfTheCommandTest {
    private static Environment environmentWith(Map<String, String> variables) {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment
                .getPropertySources()
                .replace(name, new SystemEnvironmentPropertySource(name, new HashMap<>(variables)));
        SpringApplication application = new SpringApplication(Object.class);
        application.setEnvironment(environment);
        application.setWebApplicationType(WebApplicationType.NONE);
        application
                .run("--logging.level.root=warn", "--spring.main.banner-mode=off")
                .close();
        return environment;
    }

    private static Map<String, String> underLock(String name, Map<String, String> outer) throws InterruptedException {
        try (InMemoryStore store = SimulatedStore.inMemory();
                DistributedLock lock = Election.on(store).name(name).lock();
                LockHandle held = lock.tryAcquire().orElseThrow()) {
            Map<String, String> all = new HashMap<>(outer);
            all.putAll(TermVariables.of(held.term(), outer));
            return all;
        }
    }

    private static String electionOf(Map<String, String> variables) {
        return Binder.get(environmentWith(variables))
                .bind("mandate.election", String.class)
                .orElse("none");
    }

    @Test
    void theLocksNameIsNoSettingButStillAPlaceholder() throws InterruptedException {
        Map<String, String> variables = underLock("deploy", Map.of());

        assertThat(electionOf(variables)).isEqualTo("none");
        assertThat(environmentWith(variables).resolvePlaceholders("${MANDATE_ELECTION}"))
                .isEqualTo("deploy");
    }

    @Test
    void theUsersOwnVariableCountsWhetherItWasSetBeforeTheLockOrAfterIt() throws InterruptedException {
        assertThat(electionOf(underLock("inner", underLock("deploy", Map.of("MANDATE_ELECTION", "shop")))))
                .isEqualTo("shop");

        Map<String, String> ofScript = underLock("deploy", Map.of());
        ofScript.put("MANDATE_ELECTION", "shop");
        assertThat(electionOf(ofScript)).isEqualTo("shop");
    }
}
