package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.TxnOperation;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the revision that a range requests can be read.
 *
 * <p>As in etcd, only 0 means the latest revision for a range in a transaction. A negative one is compared with the
 * compacted revision, which is -1 before the first compaction: so -1 is accepted until then. For a range outside of a
 * transaction, 0 and all negative revisions mean the latest.
 */
public record RangeCheck(long revision, long compactedRevision) implements TxnBranches.Check {

    @Override
    public Outcome.Refused.@Nullable Reason refusalOf(TxnOperation operation) {
        if (!(operation instanceof TxnOperation.Range range) || range.revision() == 0) {
            return null;
        }
        return refusalOf(range.revision());
    }

    public Outcome.Refused.@Nullable Reason refusalOf(long requested) {
        if (requested > revision) {
            return Outcome.Refused.Reason.REVISION_IN_FUTURE;
        }
        return requested < compactedRevision ? Outcome.Refused.Reason.REVISION_COMPACTED : null;
    }
}
