package io.mandate.store.etcd.internal;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver for host names that {@link URI}, and therefore gRPC's own resolver, rejects, such as
 * {@code stack_etcd}. gRPC calls it in the channel's synchronization context, and calls it again after a connection or
 * a lookup has failed.
 */
final class HostResolver extends NameResolver {
    private static final String SCHEME = "host";

    private final Endpoint endpoint;
    private final Args channel;
    private @Nullable Listener2 listener;
    private boolean resolving;

    private HostResolver(Endpoint endpoint, Args channel) {
        this.endpoint = endpoint;
        this.channel = channel;
    }

    /** Returns a channel builder for an endpoint. It uses gRPC's own resolver if that accepts the host name. */
    static NettyChannelBuilder channelTo(Endpoint endpoint) {
        NettyChannelBuilder builder = builderFor(endpoint);
        if (MixedNetty.in(HostResolver.class.getClassLoader()).isPresent()) {
            // gRPC would choose epoll, whose native library may be of another version than its classes.
            InternalNettyChannelBuilder.useNioTransport(builder);
        }
        return builder;
    }

    // The only alternative to the deprecated nameResolverFactory is a registry that the whole JVM shares.
    @SuppressWarnings("deprecation")
    private static NettyChannelBuilder builderFor(Endpoint endpoint) {
        if (endpoint.host().contains(":") || URI.create(endpoint.toString()).getHost() != null) {
            return NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port());
        }
        return NettyChannelBuilder.forTarget(SCHEME + ":///" + endpoint.hostAndPort())
                .nameResolverFactory(new NameResolver.Factory() {
                    @Override
                    public NameResolver newNameResolver(URI target, Args channel) {
                        return new HostResolver(endpoint, channel);
                    }

                    @Override
                    public String getDefaultScheme() {
                        return SCHEME;
                    }
                });
    }

    @Override
    public String getServiceAuthority() {
        return endpoint.hostAndPort();
    }

    @Override
    public void start(Listener2 listener) {
        this.listener = listener;
        refresh();
    }

    @Override
    public void refresh() {
        if (resolving) {
            return;
        }
        resolving = true;
        Objects.requireNonNull(channel.getOffloadExecutor()).execute(() -> {
            ResolutionResult result =
                    ResolutionResult.newBuilder().setAddressesOrError(lookUp()).build();
            channel.getSynchronizationContext().execute(() -> {
                resolving = false;
                if (listener != null) {
                    listener.onResult2(result);
                }
            });
        });
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
        try {
            return StatusOr.fromValue(Arrays.stream(InetAddress.getAllByName(endpoint.host()))
                    .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, endpoint.port())))
                    .toList());
        } catch (UnknownHostException unknown) {
            return StatusOr.fromStatus(Status.UNAVAILABLE
                    .withDescription("Unable to resolve host " + endpoint.host())
                    .withCause(unknown));
        }
    }

    @Override
    public void shutdown() {
        listener = null;
    }
}
