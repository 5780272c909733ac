package io.mandate.store.mongodb;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One round of {@link PrimaryKilledTest}, without the ten seconds that the other members would wait. */
@Tag("servers")
@Timeout(600)
class OneFailoverTest {
    @Test
    void twentyElectionsOutliveThePrimaryAndRepeatNoToken() throws Exception {
        new PrimaryKilledTest() {
            @Override
            protected void killLeader() throws InterruptedException {
                super.killLeader();
                Shared.SET.elect();
            }
        }.oneRound();
    }
}
