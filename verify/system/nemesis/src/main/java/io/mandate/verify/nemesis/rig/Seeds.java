package io.mandate.verify.nemesis.rig;

import java.util.List;
import java.util.stream.LongStream;

/** A range of seeds. */
public record Seeds(long first, long count) {
    public List<Long> all() {
        return LongStream.range(first, first + count).boxed().toList();
    }
}
