package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The check of a job with partitions, and with effects outside its database. */
@Tag("servers")
@Tag("rehearsal")
class CheckOfPartitionsTest {
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void eachKindOfPieceKeepsItsPromiseAndNoMore(Database database) {
        List<String> charges = new CopyOnWriteArrayList<>();
        List<String> mails = new CopyOnWriteArrayList<>();
        try (Shop shop = new Shop(database)) {
            shop.verify(
                    "partitioned",
                    pieces -> {
                        pieces.once("invoice", () -> shop.save(1));
                        pieces.atLeastOnce("charge", charges::add);
                        pieces.atMostOnce("mail", () -> mails.add("sent"));
                    },
                    () -> {
                        assertThat(shop.billed()).containsExactly(1);
                        assertThat(Set.copyOf(charges)).hasSize(1);
                        assertThat(mails).hasSizeLessThan(2);
                        charges.clear();
                        mails.clear();
                    });

            assertThatThrownBy(() -> shop.verify(
                            "partitioned", pieces -> pieces.atMostOnce("mail", () -> mails.add("sent")), () -> {
                                assertThat(mails).hasSize(1);
                                mails.clear();
                            }))
                    .hasMessageContainingAll("crashes before step", "the work of piece mail");
        }
    }
}
