package io.mandate.election.guard.http;

import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A builder for guards of objects; {@link ObjectGuard#on} returns one. {@link #build} validates the settings, and the
 * message of its exception names the setting, its bounds and the remedy. This class is not thread-safe.
 *
 * @apiNote For applications.
 */
public final class ObjectGuardBuilder {
    private final HttpClient client;
    private String metadataPrefix = ObjectGuardOptions.METADATA_PREFIX_DEFAULT;
    private Set<String> keptHeaders = Set.of();
    private ETags etags = ETags.OF_CONTENT;
    private int contentBytesMax = ObjectGuardOptions.CONTENT_BYTES_DEFAULT;
    private Duration requestTimeout = ObjectGuardOptions.REQUEST_TIMEOUT_DEFAULT;
    private Duration operationTimeout = ObjectGuardOptions.OPERATION_TIMEOUT_DEFAULT;
    private RequestSigner signer = (request, body) -> {};
    private Executor executor = ForkJoinPool.commonPool();

    ObjectGuardBuilder(HttpClient client) {
        this.client = client;
    }

    /**
     * Sets the prefix of the headers in which the guard stores its metadata: 1 to 64 letters, digits and hyphens. The
     * server must store such headers with the object. The default is
     * {@value ObjectGuardOptions#METADATA_PREFIX_DEFAULT}, which suits S3-compatible stores. The guard appends
     * {@code token}, {@code election}, {@code writes} and {@code operations} to the prefix.
     */
    public ObjectGuardBuilder metadataPrefix(String prefix) {
        this.metadataPrefix = prefix;
        return this;
    }

    /**
     * Sets further headers that the server stores with an object, and that each write must therefore send again; by
     * default there are none. Standard headers and the metadata of object stores are always preserved. Other headers
     * have to be named, because the guard cannot tell a stored header from a header that belongs to one response.
     */
    public ObjectGuardBuilder keepHeaders(String... names) {
        this.keptHeaders =
                Stream.of(names).map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
        return this;
    }

    /**
     * Sets how the server derives its ETags. The default is {@link ETags#OF_CONTENT}, which is safe with every server.
     */
    public ObjectGuardBuilder etags(ETags derivation) {
        this.etags = derivation;
        return this;
    }

    /**
     * Sets the size of the largest content that the guard reads or writes, in bytes. The default is 8 MiB, and the
     * maximum is 256 MiB.
     */
    public ObjectGuardBuilder contentBytesMax(int bytes) {
        this.contentBytesMax = bytes;
        return this;
    }

    /**
     * Sets the timeout of one request, including its response, from 1 ms to one hour; the default is 5 s. After the
     * timeout, the response counts as lost.
     */
    public ObjectGuardBuilder requestTimeout(Duration timeout) {
        this.requestTimeout = timeout;
        return this;
    }

    /**
     * Sets how long one call of the guard may start new requests, from 1 ms to one hour; the default is 30 s. A call
     * takes at most this timeout plus one request timeout.
     */
    public ObjectGuardBuilder operationTimeout(Duration timeout) {
        this.operationTimeout = timeout;
        return this;
    }

    /** Sets the signer that adds a signature or credentials to every request; by default requests are not signed. */
    public ObjectGuardBuilder signer(RequestSigner requestSigner) {
        this.signer = requestSigner;
        return this;
    }

    /**
     * Sets the executor that runs the steps of asynchronous calls, including their guarded work. The default is the
     * common fork-join pool.
     */
    public ObjectGuardBuilder executor(Executor asynchronousSteps) {
        this.executor = asynchronousSteps;
        return this;
    }

    /**
     * Builds a guard for the object at the given URI. One builder can build guards for several objects.
     *
     * @throws IllegalArgumentException if a setting is out of its bounds
     */
    public ObjectGuard build(URI object) {
        Objects.requireNonNull(object, "object");
        ObjectGuardOptions options = new ObjectGuardOptions(
                metadataPrefix, etags, contentBytesMax, requestTimeout, operationTimeout, keptHeaders);
        return new ObjectGuard(object, new ObjectWire(client, options, signer), options, executor);
    }
}
