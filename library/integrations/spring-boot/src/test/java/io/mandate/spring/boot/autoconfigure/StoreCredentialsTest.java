package io.mandate.spring.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.mock.env.MockEnvironment;

/** Compares texts only: nothing connects to these addresses. */
class StoreCredentialsTest {
    /** The same class files run on Spring 7, where the setters of {@code MockEnvironment} have other signatures. */
    private static MockEnvironment application(String url, String... more) {
        MockEnvironment environment = new MockEnvironment();
        TestPropertyValues.of("spring.datasource.url=" + url)
                .and("spring.datasource.username=app", "spring.datasource.password=secret")
                .and(more)
                .applyTo(environment);
        return environment;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:postgresql://db/shop           | jdbc:postgresql://db:5432/ops?socketTimeout=9 | true
            jdbc:postgresql://db/shop           | jdbc:postgresql://db/shop?user=app            | true
            jdbc:sqlserver://db;databaseName=a  | jdbc:sqlserver://db:1433;databaseName=b       | true
            jdbc:oracle:thin:@//db:1521/shop    | jdbc:oracle:thin:@//db:1521/shop              | true
            jdbc:postgresql://db/shop           | jdbc:postgresql://db2/shop                    | false
            jdbc:postgresql://db/shop           | jdbc:postgresql://db:54321/shop               | false
            jdbc:postgresql://db/shop           | jdbc:postgresql://db,other/shop               | false
            jdbc:postgresql://db/shop           | jdbc:postgresql://db/shop?PGHOST=other        | false
            jdbc:mysql:///a?cloudSqlInstance=x  | jdbc:mysql:///a?cloudSqlInstance=y            | false
            jdbc:sqlserver://;serverName=a      | jdbc:sqlserver://;serverName=b                | false
            jdbc:oracle:thin:@db:1521:shop      | jdbc:oracle:thin:@other:1521:shop             | false
            jdbc:postgresql://db/shop           | jdbc:postgresql://db/shop?user=ops            | false
            jdbc:postgresql://db/shop           | jdbc:postgresql://db/shop?password=own        | false
            """)
    void thePasswordGoesOnlyToItsServerAndWithItsUser(String application, String store, boolean shared) {
        assertThat(StoreCredentials.of(store, application(application)).getProperty("password"))
                .isEqualTo(shared ? "secret" : null);
    }

    @Test
    void theStoresOwnUserGoesFirst() {
        String url = "jdbc:postgresql://db/shop";

        assertThat(StoreCredentials.of(url, application(url, "MANDATE_JDBC_USER=ops")))
                .isEmpty();
    }
}
