package io.mandate.verify.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What fuzzing has found, each as a change of a form's first seed: bytes at an offset, or a cut if there are none. */
class FindingsTest {
    @ParameterizedTest(name = "{4}")
    @CsvSource(delimiter = '|', textBlock = """
            FRAMES    | a node's report           | 3   |                  | a report that is cut off
            FRAMES    | an entry                  | 11  | 0000000000000000 | a voter with the id 0
            LOG       | a log                     | 5   | 00000002         | a head without its sizes
            LOG       | a log                     | 69  | 00000009         | a tail marker that ends within a note
            LOG       | a log                     | 477 | 0000010000000000 | more entries than an array holds
            SNAPSHOTS | the records of a keyspace | 8   | 08               | compacted above its revision
            SNAPSHOTS | a backup                  | 28  | 00000000         | no groups
            SNAPSHOTS | a backup                  | 60  |                  | a group that is cut off
            PEM       | RSA PRIVATE KEY           | 8   | 00               | a number without digits
            RECORDS   | a guarded object          | 10  | 0100006d616e64617465207700 | a cut extra field
            """)
    @Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void isRefused(Parser parser, String name, int offset, @Nullable String bytes, String finding) throws Exception {
        Form form = parser.forms().stream()
                .filter(any -> any.name().equals(name))
                .findFirst()
                .orElseThrow();
        byte[] seed = form.seeds().get(0);
        byte[] input = bytes == null
                ? Arrays.copyOf(seed, offset)
                : ByteBuffer.wrap(seed)
                        .put(offset, HexFormat.of().parseHex(bytes))
                        .array();

        assertThat(form.accepts(input)).as(finding).isFalse();
    }
}
