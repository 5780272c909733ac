package io.mandate.store.etcd;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.mandate.election.store.LeaseBinding;
import io.mandate.etcdapi.MandateMetadata;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Supports early take-over, in which a Mandate server ends a lease soon after the holder's connection has closed. It
 * tags each keep-alive stream of the lease with the grace period and a sequence number. It also tells the holder to
 * renew at once when a stream breaks, and reports a server that lacks the feature. Not thread-safe.
 */
final class BoundStreams implements KeepAlives.Streams {
    private final long graceMillis;
    private final LeaseBinding.Listener holder;
    private AtomicReference<Metadata> headers = new AtomicReference<>();
    private long number;
    private boolean answered;

    BoundStreams(long graceMillis, LeaseBinding.Listener holder) {
        this.graceMillis = graceMillis;
        this.holder = holder;
    }

    @Override
    public ClientInterceptor[] next() {
        number++;
        answered = false;
        headers = new AtomicReference<>();
        Metadata binding = new Metadata();
        binding.put(MandateMetadata.LEASE_BINDING, graceMillis + "/" + number);
        return new ClientInterceptor[] {
            MetadataUtils.newAttachHeadersInterceptor(binding),
            MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>())
        };
    }

    @Override
    public void answered() {
        Metadata received = headers.get();
        if (!answered && (received == null || !received.containsKey(MandateMetadata.LEASE_BINDING))) {
            holder.unsupported("the node is in this JVM, or not all members are known to be of a release that has it");
        }
        answered = true;
    }

    /**
     * Tells the holder to renew at once, but only if the broken stream has had a response. Otherwise the stream's
     * renewal simply fails, and the holder retries at its own pace.
     */
    @Override
    public void broken() {
        if (answered) {
            holder.renewNow();
        }
    }
}
