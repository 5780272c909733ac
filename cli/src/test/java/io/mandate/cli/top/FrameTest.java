package io.mandate.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FrameTest {
    private static final String PAGE = """
            # HELP process_start_time_seconds 1
            process_start_time_seconds 1.7e+09
            etcd_server_has_leader{group="0"} 1
            etcd_server_has_leader{group="1"} 1
            etcd_server_is_leader{group="1"} 1
            etcd_server_proposals_committed_total{group="0"} 50
            etcd_server_proposals_applied_total{group="0"} 50
            etcd_server_proposals_applied_total{group="1"} 9
            etcd_server_apply_duration_seconds_count{op="Put"} [100>500]
            etcd_server_apply_duration_seconds_count{op="Txn"} [0>200]
            etcd_mvcc_range_total [2>16]
            etcd_disk_wal_fsync_duration_seconds_count [10>110]
            etcd_disk_wal_fsync_duration_seconds_sum [1>1.25]
            mandate_proposal_duration_seconds_bucket{le="0.002"} [900>900]
            mandate_proposal_duration_seconds_bucket{le="0.004"} [900>980]
            mandate_proposal_duration_seconds_bucket{le="0.008"} [900>1000]
            mandate_proposal_duration_seconds_bucket{le="+Inf"} [900>1000]
            mandate_proposal_duration_seconds_count [900>1000]
            mandate_leases 4
            mandate_elections NaN
            etcd_debugging_mvcc_watcher_total 5
            etcd_server_leader_changes_seen_total 2
            """;

    private static final String CHANGE = "\\[(.*)>(.*)]";
    private static final Scrape BEFORE = Scrape.parse(PAGE.replaceAll(CHANGE, "$1"), 0);

    private static NodeFigures node(String name, String page) {
        return new NodeFigures(name, BEFORE, Scrape.parse(page.replaceAll(CHANGE, "$2"), 2_000_000_000));
    }

    /** The second node has restarted, lags, and knows no leader. */
    private final Frame frame = new Frame(
            Instant.EPOCH,
            List.of(
                    node("a", PAGE),
                    node(
                            "b",
                            PAGE.replace("1.7e", "1.8e")
                                    .replace("} 50\n", "} 42\n")
                                    .replace("\"1\"} 1", "\"1\"} 0")),
                    new NodeFigures("c", BEFORE, Scrape.failed("refused"))));

    @Test
    void figuresAreThoseOfTheIntervalOverAllGroups() {
        assertThat(frame.lines(200))
                .map(line -> line.replaceAll(" +", " "))
                .containsExactly(
                        "1 of 3 nodes serve at 1970-01-01T00:00:00Z; times in ms",
                        "NODE ROLE WR/S RD/S P50 P99 BATCH FORCE LAG LEASE WATCH ELECT CHG",
                        "a leads 1/2 300 7 3.3 7.8 6.0 2.5 0 4 5 - 2",
                        "b no leader - - - - - - 8 4 5 - 2",
                        "c down - - - - - - - - - - -",
                        "c: refused");
    }

    @Test
    void oneTableFitsEightyColumns() {
        Frame usual = new Frame(Instant.EPOCH, List.of(node("mandate-0", PAGE)));

        assertThat(usual.lines(Integer.MAX_VALUE)).hasSize(3).allMatch(line -> line.length() <= 80);
    }

    @Test
    void aNarrowTerminalLosesNoColumn() {
        for (int width : List.of(1, 15, 40, 80)) {
            assertThat(frame.lines(width)).allMatch(line -> line.length() <= width);
        }
        assertThat(String.join("\n", frame.lines(15)))
                .containsSubsequence(
                        Stream.of(Column.values()).map(column -> column.heading).toList());
    }
}
