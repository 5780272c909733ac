package io.mandate.election.internal.elections.origin;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MovePhaseTest {
    private static final TransitRecord TRANSIT =
            new TransitRecord("shop", "store", "there", 7, false, 0, "", TransitRecord.Held.ALL, List.of("store"));
    private static final String ARRIVAL = new MoveRecord(
                    "shop",
                    100,
                    Optional.of(new MoveRecord.Arrival(1, 100, 0, false, List.of())),
                    Optional.empty(),
                    "there",
                    List.of())
            .text();

    private static Origins leftFor(long transit) {
        MoveRecord.Departure departure = new MoveRecord.Departure(transit, "");
        return store(new MoveRecord("store", 100, Optional.empty(), Optional.of(departure), "there", List.of()).text());
    }

    private static Origins store(String... records) {
        return Origins.ofMoves(List.of(records));
    }

    private static MovePhase phase(Origins source, Origins target) {
        return MovePhase.of(source, target, "shop", "there");
    }

    @Test
    void eachWriteOfAMoveBeginsAPhase() {
        String drained = TRANSIT.with(TransitRecord.Held.NONE).text();

        assertThat(phase(store(), store())).isEqualTo(MovePhase.NOT_BEGUN);
        assertThat(phase(store(), store(TRANSIT.text()))).isEqualTo(MovePhase.COPIED);
        assertThat(phase(leftFor(7), store(TRANSIT.text()))).isEqualTo(MovePhase.SOURCE_CLOSED);
        assertThat(phase(leftFor(7), store(TRANSIT.text(), ARRIVAL))).isEqualTo(MovePhase.DRAINING);
        assertThat(phase(Origins.UNKNOWN, store(drained, ARRIVAL))).isEqualTo(MovePhase.COMPLETE);
    }

    @Test
    void theRecordsOfAnotherMoveDoNotCount() {
        assertThat(phase(leftFor(8), store(TRANSIT.text()))).isEqualTo(MovePhase.COPIED);
        assertThat(MovePhase.of(leftFor(7), store(TRANSIT.text(), ARRIVAL), "shop", "back"))
                .isEqualTo(MovePhase.NOT_BEGUN);
    }

    @Test
    void anArrivalWithoutATransitIsComplete() {
        assertThat(phase(store(), store(ARRIVAL))).isEqualTo(MovePhase.COMPLETE);
    }

    @Test
    void aTransitNamesTheElectionsThatWereHandedOverWhileAnythingIsHeld() {
        TransitRecord narrowed = TRANSIT.with(new TransitRecord.Held(false, Map.of("store/7", Instant.MAX)));

        assertThat(TransitRecord.parse(narrowed.text()).orElseThrow().wasHandedOver("shop"))
                .isTrue();
        assertThat(narrowed.wasHandedOver("shop/7")).isFalse();
        assertThat(TRANSIT.with(TransitRecord.Held.NONE).text()).doesNotContain("handed-over");
    }
}
