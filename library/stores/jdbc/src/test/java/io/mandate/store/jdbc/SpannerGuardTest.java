package io.mandate.store.jdbc;

import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(booleans = {true, false})
@Tag("long")
@Tag("integration")
@Tag("servers")
@Tag("spanner-emulator")
class SpannerGuardTest extends DialectGuardConformance {
    private final boolean googleSql;
    private final DataSource database;

    SpannerGuardTest(boolean googleSql) throws Exception {
        this.database = SpannerEmulator.source(SpannerEmulator.newDatabase(googleSql));
        this.googleSql = googleSql;
    }

    @Override
    DataSource database() {
        return database;
    }

    @Override
    String ledgerColumns() {
        return googleSql
                ? "(place INT64 NOT NULL, entry STRING(100), fence INT64, version INT64) PRIMARY KEY (place)"
                : super.ledgerColumns();
    }
}
