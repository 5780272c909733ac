package io.mandate.verify.nemesis.rig;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** The time of day of one process, through memory that this JVM shares with {@code verify/system/nemesis/skew.c}. */
public final class WallClock {
    private static final int OFFSET_NANOS = 0;
    private static final int SKEWED_READS = 1;
    private static final int JUMP_DOUBLINGS_MAX = 25;

    private final Path library;
    private final Path file;
    private final LongBuffer shared;

    public WallClock(Path library, Path file) {
        this.library = library;
        this.file = file;
        try (FileChannel channel = FileChannel.open(file, CREATE, TRUNCATE_EXISTING, READ, WRITE)) {
            this.shared = channel.map(FileChannel.MapMode.READ_WRITE, 0, 2 * Long.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** The variables with which a program has this clock. */
    public List<String> environment() {
        return List.of("LD_PRELOAD=" + library, "SKEW_FILE=" + file);
    }

    /** By a second up to about a year, either way. Returns by how much. */
    public Duration jump(RandomGenerator random) {
        long seconds = 1L << random.nextInt(JUMP_DOUBLINGS_MAX + 1);
        Duration offset = Duration.ofSeconds(random.nextBoolean() ? seconds : -seconds);
        shared.put(SKEWED_READS, 0).put(OFFSET_NANOS, offset.toNanos());
        return offset;
    }

    /** Jumps back, and returns whether the wrong time was read. */
    public boolean correct() {
        return shared.put(OFFSET_NANOS, 0).get(SKEWED_READS) > 0;
    }
}
