package io.mandate.store.aws;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.client.builder.AwsAsyncClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.core.SdkClient;
import software.amazon.awssdk.core.client.config.SdkAdvancedAsyncClientOption;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.SdkEventLoopGroup;
import software.amazon.awssdk.regions.Region;

/**
 * An AWS SDK client that the store creates and closes itself. It is created on first use, because the SDK may block
 * while it resolves the region.
 *
 * @param <C> the client of a service
 */
public final class OwnAwsClient<C extends SdkClient> implements AwsClient<C> {
    private static final long CLOSE_MILLIS_MAX = 1_000;

    /** Idle connections are closed early, because each dead one in the pool would cost a request its timeout. */
    private static final Duration CONNECTION_IDLE_MAX = Duration.ofSeconds(5);

    /** By default a connection that is in use is kept for ever, wherever the name of the endpoint leads by now. */
    private static final Duration CONNECTION_TTL = Duration.ofMinutes(1);

    /** The SDK's default for a new connection. */
    private static final Duration NETWORK_TIMEOUT_MIN = Duration.ofSeconds(2);

    /** The longest timeout of a request. */
    private static final Duration NETWORK_TIMEOUT_MAX = Duration.ofSeconds(60);

    private final String threadName;
    private final AwsLocation location;
    private final RenewedCredentials credentials;
    private final Function<EventLoopGroup, C> build;
    private @Nullable EventLoopGroup network;
    private @Nullable C client;

    private OwnAwsClient(
            String threadName,
            AwsLocation location,
            RenewedCredentials credentials,
            Function<EventLoopGroup, C> build) {
        this.threadName = threadName;
        this.location = location;
        this.credentials = credentials;
        this.build = build;
    }

    /**
     * Makes no client yet.
     *
     * @param threadName of the one that talks to the network
     * @param timeout of a request, which no limit of the client is shorter than
     * @param builder with what is special about the service
     */
    public static <C extends SdkClient, B extends AwsAsyncClientBuilder<B, C> & AwsClientBuilder<B, C>>
            OwnAwsClient<C> of(String threadName, AwsLocation location, Duration timeout, Supplier<B> builder) {
        RenewedCredentials credentials = RenewedCredentials.ofThisProcess();
        return new OwnAwsClient<>(
                threadName,
                location,
                credentials,
                network -> build(builder.get().credentialsProvider(credentials), location, timeout, network));
    }

    private static <C extends SdkClient, B extends AwsAsyncClientBuilder<B, C> & AwsClientBuilder<B, C>> C build(
            B builder, AwsLocation location, Duration timeout, EventLoopGroup network) {
        // An attempt to connect keeps its place in the pool after its request has ended, so its limit stays short.
        Duration connecting = Collections.max(List.of(timeout, NETWORK_TIMEOUT_MIN));
        NettyNioAsyncHttpClient.Builder http = NettyNioAsyncHttpClient.builder()
                .eventLoopGroup(SdkEventLoopGroup.create(network))
                .connectionTimeout(connecting)
                .tlsNegotiationTimeout(connecting.multipliedBy(2))
                .connectionAcquisitionTimeout(NETWORK_TIMEOUT_MAX)
                .readTimeout(NETWORK_TIMEOUT_MAX)
                .writeTimeout(NETWORK_TIMEOUT_MAX)
                .connectionMaxIdleTime(CONNECTION_IDLE_MAX)
                .connectionTimeToLive(CONNECTION_TTL);
        builder.httpClientBuilder(location.endpoint().isEmpty() ? http : new ClosingAfterRefusal.Factory(http));
        // Answers are handed on by the network's thread, but after its current task. The SDK aborts a request that
        // fails before that task has ended, and would close a connection which the next request may already have.
        builder.asyncConfiguration(
                settings -> settings.advancedOption(SdkAdvancedAsyncClientOption.FUTURE_COMPLETION_EXECUTOR, network));
        if (!location.region().isEmpty()) {
            builder.region(Region.of(location.region()));
        }
        if (!location.endpoint().isEmpty()) {
            builder.endpointOverride(URI.create(location.endpoint()));
        }
        return builder.build();
    }

    @Override
    public C get() {
        C present = client;
        if (present == null) {
            // The SDK's default event loop group has two threads for each core, and takes two seconds to shut down.
            if (network == null) {
                network = new NioEventLoopGroup(1, new DefaultThreadFactory(threadName, true));
            }
            present = build.apply(network);
            client = present;
        }
        return present;
    }

    @Override
    public void credentialsRefused() {
        credentials.refused();
    }

    @Override
    public String awaitedCredentials() {
        return credentials.awaited();
    }

    @Override
    public boolean mayLackTls() {
        return location.endpoint().toLowerCase(Locale.ROOT).startsWith("https:");
    }

    @Override
    public void close() {
        credentials.close();
        if (client != null) {
            client.close();
        }
        if (network != null) {
            network.shutdownGracefully(0, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .awaitUninterruptibly();
        }
    }
}
