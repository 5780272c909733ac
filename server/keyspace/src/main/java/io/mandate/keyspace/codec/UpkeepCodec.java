package io.mandate.keyspace.codec;

import io.mandate.keyspace.api.Comparison;
import io.mandate.keyspace.api.LeaseCheckpoint;

/**
 * Encodes and decodes two commands that nodes propose by themselves: {@link LeaseCheckpoint} and {@link Comparison}.
 * They may appear only in request batches of format 2 or later.
 */
final class UpkeepCodec {
    private UpkeepCodec() {}

    static void checkpoint(LeaseCheckpoint checkpoint, Sink sink) {
        sink.number(checkpoint.leaderTerm());
        sink.number(checkpoint.clockNanos());
        sink.list(checkpoint.renewed(), (leaseId, each) -> each.number(leaseId));
        sink.list(checkpoint.ends(), (end, each) -> {
            each.number(end.leaseId());
            each.number(end.grantIndex());
            each.number(end.endNanos());
        });
    }

    static LeaseCheckpoint checkpoint(Source in) {
        return new LeaseCheckpoint(
                in.number(),
                in.number(),
                in.list(Source::number),
                in.list(each -> new LeaseCheckpoint.End(each.number(), each.number(), each.number())));
    }

    static void comparison(Comparison comparison, Sink sink) {
        sink.number(comparison.id());
        sink.flag(comparison instanceof Comparison.Report);
        if (comparison instanceof Comparison.Report report) {
            sink.number(report.memberId());
            sink.number(report.hash());
        }
    }

    static Comparison comparison(Source in) {
        long id = in.number();
        return in.flag() ? new Comparison.Report(id, in.number(), in.number()) : new Comparison.Begin(id);
    }
}
