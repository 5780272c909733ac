package io.mandate.server.etcd;

import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.MembershipService;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Members that a test sets. Changes are recorded, and have no effect unless they fail. */
final class MemoryMembers implements MembershipService {
    final List<MemberRequest> requested = new CopyOnWriteArrayList<>();
    volatile Members present = new Members(0, List.of(), List.of());
    private volatile @Nullable Kind failure;

    /** From now on changes fail with {@code kind}; null ends the failure. */
    void failWith(@Nullable Kind kind) {
        failure = kind;
    }

    @Override
    public Members members() {
        return present;
    }

    @Override
    public CompletableFuture<Members> change(MemberRequest request) {
        requested.add(request);
        Kind kind = failure;
        return kind == null
                ? CompletableFuture.completedFuture(present)
                : CompletableFuture.failedFuture(new ReplicationException(kind, "as planned"));
    }

    @Override
    public CompletableFuture<Members> inForce(long member, Members decided) {
        return CompletableFuture.completedFuture(decided);
    }

    @Override
    public String peerScheme() {
        return "http";
    }
}
