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

    /**
     * How long a connection may be idle. The limit is short, because each dead connection in the pool would make a
     * request time out.
     */
    private static final Duration CONNECTION_IDLE_MAX = Duration.ofSeconds(5);

    /**
     * Limits the age of a connection, so that DNS changes take effect. By default, a busy connection is kept forever.
     */
    private static final Duration CONNECTION_TTL = Duration.ofMinutes(1);

    /** The minimum connect timeout, which is the SDK's default. */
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
     * Returns an instance that creates its SDK client on first use.
     *
     * @param threadName the name of the network thread
     * @param timeout the timeout of one request; none of the client's network timeouts is shorter
     * @param builder supplies a client builder with the settings that are specific to the service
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
        ProfileFiles.requireReadable();
        // Keep the connect timeout short, because a connection attempt occupies a place in the pool even after its
        // request has ended.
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
        // Complete the SDK's futures in a separate task on the network thread, so that they complete only after the
        // task that handles the response. If a request failed before that task had ended, the SDK would abort the
        // request, and so close a connection that the next request may already be using.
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
            // Use our own event loop group, because the SDK's default one has two threads for each core and takes two
            // seconds to shut down.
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
