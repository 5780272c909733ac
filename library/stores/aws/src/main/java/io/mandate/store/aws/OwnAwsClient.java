package io.mandate.store.aws;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.URI;
import java.time.Duration;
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
 * A client that is made for a store when it is first needed: the SDK then looks for a region.
 *
 * @param <C> the client of a service
 */
public final class OwnAwsClient<C extends SdkClient> implements AwsClient<C> {
    private static final long CLOSE_MILLIS_MAX = 1_000;

    /** Each connection of the pool that has gone silent would cost a request its timeout. */
    private static final Duration CONNECTION_IDLE_MAX = Duration.ofSeconds(5);

    /** By default a connection that is in use is kept for ever, wherever the name of the endpoint leads by now. */
    private static final Duration CONNECTION_TTL = Duration.ofMinutes(1);

    private final String threadName;
    private final Function<EventLoopGroup, C> build;
    private @Nullable EventLoopGroup network;
    private @Nullable C client;

    private OwnAwsClient(String threadName, Function<EventLoopGroup, C> build) {
        this.threadName = threadName;
        this.build = build;
    }

    /**
     * Makes no client yet.
     *
     * @param threadName of the one that talks to the network
     * @param builder with what is special about the service
     */
    public static <C extends SdkClient, B extends AwsAsyncClientBuilder<B, C> & AwsClientBuilder<B, C>>
            OwnAwsClient<C> of(String threadName, AwsLocation location, Supplier<B> builder) {
        return new OwnAwsClient<>(threadName, network -> build(builder.get(), location, network));
    }

    private static <C extends SdkClient, B extends AwsAsyncClientBuilder<B, C> & AwsClientBuilder<B, C>> C build(
            B builder, AwsLocation location, EventLoopGroup network) {
        builder.httpClientBuilder(NettyNioAsyncHttpClient.builder()
                .eventLoopGroup(SdkEventLoopGroup.create(network))
                .connectionMaxIdleTime(CONNECTION_IDLE_MAX)
                .connectionTimeToLive(CONNECTION_TTL));
        // Answers are only handed on.
        builder.asyncConfiguration(settings ->
                settings.advancedOption(SdkAdvancedAsyncClientOption.FUTURE_COMPLETION_EXECUTOR, Runnable::run));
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
            // The SDK's own one has two threads for each processor, and takes two seconds to end.
            if (network == null) {
                network = new NioEventLoopGroup(1, new DefaultThreadFactory(threadName, true));
            }
            present = build.apply(network);
            client = present;
        }
        return present;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
        if (network != null) {
            network.shutdownGracefully(0, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .awaitUninterruptibly();
        }
    }
}
