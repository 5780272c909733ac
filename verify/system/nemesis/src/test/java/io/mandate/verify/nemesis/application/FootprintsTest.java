package io.mandate.verify.nemesis.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.verify.nemesis.rig.Journal;
import io.mandate.verify.result.Result;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FootprintsTest {
    @Test
    void aSawtoothIsFlatAndASlopeIsNot(@TempDir Path directory) throws IOException {
        Footprints footprints = new Footprints();
        for (int sample = 0; sample < 30; sample++) {
            footprints.add("sawtooth", Footprints.Measure.THREADS, 20 + 10 * (sample % 4));
            footprints.add("slope", Footprints.Measure.THREADS, 20 + sample);
        }
        Result result = new Result();

        footprints.judge(result, new Journal(result, directory));

        assertThat(result.findings()).containsExactly("GROWS: THREADS of slope from 39 to 49");
    }
}
