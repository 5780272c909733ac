package io.mandate.store.aws;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.utils.IoUtils;

/**
 * An AWS credentials provider that refreshes credentials in the background. The SDK's providers refresh them inside a
 * request, some minutes before they expire, so a slow STS would block lease renewals although the credentials are still
 * valid. This class calls the SDK's provider on a separate thread, once a second while there are requests; most of
 * those calls hit the provider's cache. Thread-safe.
 */
public final class RenewedCredentials implements AwsCredentialsProvider, AutoCloseable {
    static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A short wait for a refresh from a cache or file, so that the first request after idle time has current keys. */
    private static final Duration GLANCE = Duration.ofMillis(20);

    /** How long a request waits for a refresh if it has no usable credentials. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);

    private static final Logger LOG = LoggerFactory.getLogger(RenewedCredentials.class);

    private final Supplier<CredentialSource> find;
    private final LongSupplier nanoTime;
    private final ThreadPoolExecutor thread = IdleThread.named("mandate-aws-credentials", 2);

    /**
     * The source that has supplied credentials. It is never replaced, so that a file which is briefly empty while it is
     * rewritten cannot cause a switch to another identity. This field and the next two are confined to the refresh
     * thread.
     */
    private @Nullable CredentialSource source;

    private @Nullable AwsCredentialsProvider provider;
    private boolean failing;
    private volatile String sourceName = "the settings of this process";
    private volatile @Nullable AwsCredentials present;
    private volatile boolean refused;
    private @Nullable CompletableFuture<AwsCredentials> latest;
    private long askedNanos;
    private long refusedNanos;

    RenewedCredentials(Supplier<CredentialSource> find, LongSupplier nanoTime) {
        this.find = find;
        this.nanoTime = nanoTime;
        this.refusedNanos = nanoTime.getAsLong() - PAUSE_NANOS;
    }

    /** Returns a provider for the first source that is configured for this process. It fetches nothing yet. */
    public static RenewedCredentials ofThisProcess() {
        return new RenewedCredentials(CredentialSource::ofThisProcess, System::nanoTime);
    }

    /**
     * Returns the current credentials. Waits for a refresh to finish only if there are no credentials yet, or if they
     * have expired or were refused.
     *
     * @throws StoreException if no credentials can be obtained; the message names the source
     */
    @Override
    public AwsCredentials resolveCredentials() {
        AwsCredentials known = present;
        boolean usable = known != null && !refused && !hasExpired(known);
        CompletableFuture<AwsCredentials> renewal;
        boolean begun;
        synchronized (this) {
            renewal = latest;
            long nowNanos = nanoTime.getAsLong();
            begun = renewal == null || (renewal.isDone() && (refused || nowNanos - askedNanos >= PAUSE_NANOS));
            if (renewal == null || begun) {
                askedNanos = nowNanos;
                renewal = CompletableFuture.supplyAsync(this::fetch, thread);
                latest = renewal;
            }
        }
        if (known == null || !usable) {
            return await(renewal, WAIT_MAX);
        }
        try {
            return begun ? await(renewal, GLANCE) : known;
        } catch (StoreException notYet) {
            return known;
        }
    }

    private static boolean hasExpired(AwsCredentials credentials) {
        return credentials.expirationTime().filter(Instant.now()::isAfter).isPresent();
    }

    private AwsCredentials await(CompletableFuture<AwsCredentials> renewal, Duration limit) {
        try {
            return renewal.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            throw new StoreException(Causes.describe(cause), cause);
        } catch (TimeoutException late) {
            throw new StoreException(none() + " within " + limit.toMillis() + " ms; see whether it answers", late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new StoreException(none() + ", because the thread was interrupted", interrupted);
        }
    }

    private String none() {
        return "no credentials for AWS came from " + sourceName;
    }

    private AwsCredentials fetch() {
        boolean afterRefusal = refused;
        String remedy = "correct the files of the AWS command line";
        try {
            if (afterRefusal) {
                forgetProvider();
            }
            CredentialSource asked = source == null ? find.get() : source;
            sourceName = asked.name();
            remedy = asked.remedy();
            if (provider == null) {
                provider = asked.newProvider().get();
            }
            AwsCredentials fetched = provider.resolveCredentials();
            source = asked;
            present = fetched;
            failing = false;
            return fetched;
        } catch (RuntimeException | LinkageError failed) {
            // Discard the provider, because providers cache some failures forever, such as a missing file.
            forgetProvider();
            String message = none() + " (" + AwsFailures.gist(failed) + "); " + remedy;
            if (present != null && !failing) {
                LOG.warn("credentials-not-renewed: {}", message);
            }
            failing = true;
            throw new StoreException(message, failed);
        } finally {
            if (afterRefusal) {
                refused = false;
            }
        }
    }

    private void forgetProvider() {
        if (provider != null) {
            IoUtils.closeIfCloseableV2(provider, null);
            provider = null;
        }
    }

    /**
     * Notes that AWS has rejected the credentials, so that the next refresh replaces the provider and its cache. At
     * most one rejection per second counts.
     */
    synchronized void refused() {
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - refusedNanos >= PAUSE_NANOS) {
            refusedNanos = nowNanos;
            refused = true;
        }
    }

    /** Returns the name of the source for which requests are waiting, or an empty string if they are not waiting. */
    synchronized String awaited() {
        AwsCredentials known = present;
        boolean needed = known == null || refused || hasExpired(known);
        return needed && latest != null && !latest.isDone() ? sourceName : "";
    }

    @Override
    public synchronized void close() {
        if (!thread.isShutdown()) {
            thread.execute(this::forgetProvider);
            thread.shutdown();
        }
    }
}
