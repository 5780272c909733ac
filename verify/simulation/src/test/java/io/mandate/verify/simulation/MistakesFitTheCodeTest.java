package io.mandate.verify.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.simulation.raft.PlantedRaftMistake;
import io.mandate.verify.simulation.store.PlantedStoreMistake;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A planted mistake names its method in a string. Without this test, only the long tier would notice a rename. */
@Tag("slow")
class MistakesFitTheCodeTest {
    @Test
    void eachMistakeCanBePlanted() {
        assertThat(PlantedLibraryMistake.values()).allSatisfy(PlantedLibraryMistake::simulation);
        assertThat(PlantedRaftMistake.values()).allSatisfy(PlantedRaftMistake::simulation);
        assertThat(PlantedStoreMistake.values()).allSatisfy(PlantedStoreMistake::simulation);
    }
}
