package io.mandate.store.etcd;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Deadline;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.AuthGrpc;
import io.mandate.etcdapi.AuthenticateRequest;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.store.support.Json;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Logs in to etcd with a user and password, and attaches the resulting auth token to the calls to all members. A call
 * waits for a login only if there is no token. After half of a JWT's lifetime, or two minutes for other tokens, the
 * next outgoing message, even a lease renewal, triggers a refresh in the background. Thread-safe.
 */
final class Login {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** The timeout of a login. If the call that waits for the login has a longer timeout, that timeout applies. */
    private static final long LOGIN_SECONDS = 10;

    /**
     * When to refresh a token whose expiry is unknown. Using one of etcd's simple tokens keeps it alive on that member,
     * but on the other members it expires after their token TTL, 5 minutes by default.
     */
    private static final long RENEW_MILLIS_MAX = 120_000;

    /** The minimum pause between background logins, and after a refused login. */
    private static final long PAUSE_MILLIS = 500;

    private static final String SUPPLIER_FAILED = "the supplier of credentials has failed: ";

    /**
     * An auth token, and the time at which to refresh it.
     *
     * @param text the token, or an empty string while the store has authentication disabled
     */
    private record Token(String text, long renewNanos) {}

    private final Supplier<EtcdCredentials> credentials;
    private final AtomicReference<@Nullable Token> current = new AtomicReference<>();

    Login(Supplier<EtcdCredentials> credentials) {
        this.credentials = credentials;
    }

    /**
     * Returns the interceptor for one member's channel. Each channel logs in by itself, so that no call waits for
     * another member, which may hang.
     */
    ClientInterceptor forOneMember() {
        return new MemberLogin();
    }

    private static long after(long millis) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Returns the time until a token should be refreshed: half of a JWT's remaining lifetime, or else a fixed time. */
    static long renewMillis(String token, long nowMillis) {
        String[] parts = token.split("\\.", -1);
        if (parts.length != 3) {
            return RENEW_MILLIS_MAX;
        }
        try {
            Json claims = Json.parse(new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8));
            // Seconds, which may have a fraction (RFC 7519, section 2).
            long leftMillis = (long) (Double.parseDouble(claims.text("exp")) * 1_000 - nowMillis);
            return leftMillis > 0 ? leftMillis / 2 : RENEW_MILLIS_MAX;
        } catch (IllegalArgumentException noJwt) {
            return RENEW_MILLIS_MAX;
        }
    }

    private final class MemberLogin implements ClientInterceptor {
        private @Nullable CompletableFuture<Token> latest;
        private volatile long pauseEndNanos = System.nanoTime();

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            CompletableFuture<Token> token = token(next, options.getDeadline());
            return new SimpleForwardingClientCall<>(
                    next.newCall(method, options.withCallCredentials(new Presented(token)))) {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(forgettingRefused(listener, token), headers);
                }

                @Override
                public void sendMessage(Q message) {
                    renewIfDue(next);
                    super.sendMessage(message);
                }
            };
        }

        private CompletableFuture<Token> token(Channel channel, @Nullable Deadline ofCall) {
            Token token = current.get();
            return token == null ? logIn(channel, ofCall) : CompletableFuture.completedFuture(token);
        }

        private void renewIfDue(Channel channel) {
            Token token = current.get();
            long nowNanos = System.nanoTime();
            if (token != null && nowNanos - token.renewNanos >= 0 && nowNanos - pauseEndNanos >= 0) {
                pauseEndNanos = after(PAUSE_MILLIS);
                logIn(channel, null);
            }
        }

        private synchronized CompletableFuture<Token> logIn(Channel channel, @Nullable Deadline ofCall) {
            if (latest == null
                    || (latest.isDone()
                            && (!latest.isCompletedExceptionally() || System.nanoTime() - pauseEndNanos >= 0))) {
                latest = CompletableFuture.supplyAsync(
                        () -> {
                            String text = authenticate(channel, ofCall);
                            Token token = new Token(text, after(renewMillis(text, System.currentTimeMillis())));
                            current.set(token);
                            return token;
                        },
                        task -> {
                            Thread thread = new Thread(task, "mandate-login");
                            thread.setDaemon(true);
                            thread.start();
                        });
            }
            return latest;
        }

        private String authenticate(Channel channel, @Nullable Deadline ofCall) {
            String oddity = "";
            try {
                EtcdCredentials given = credentials.get();
                oddity = oddityOf(given.password());
                long ofCallMillis = ofCall == null ? 0 : ofCall.timeRemaining(TimeUnit.MILLISECONDS);
                return AuthGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(
                                Math.max(TimeUnit.SECONDS.toMillis(LOGIN_SECONDS), ofCallMillis), TimeUnit.MILLISECONDS)
                        .authenticate(AuthenticateRequest.newBuilder()
                                .setName(given.user())
                                .setPassword(given.password())
                                .build())
                        .getToken();
            } catch (StatusRuntimeException failed) {
                String text = String.valueOf(failed.getStatus().getDescription());
                if (text.endsWith("authentication is not enabled")) {
                    return "";
                }
                if (text.contains("authentication failed")) {
                    throw refusal(text + oddity, null);
                }
                throw failed.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED
                        ? refusal(text, null)
                        : Status.UNAVAILABLE
                                .withDescription(text)
                                .withCause(failed.getCause())
                                .asRuntimeException();
            } catch (IllegalArgumentException unusable) {
                throw refusal(SUPPLIER_FAILED + unusable.getMessage(), unusable);
            } catch (RuntimeException failed) {
                throw refusal(SUPPLIER_FAILED + failed, failed);
            }
        }

        /** Returns a hint about invisible mistakes in a rejected password, such as a trailing space. */
        private static String oddityOf(String password) {
            if (password.isEmpty()) {
                return "; the password is empty";
            }
            if (!password.equals(password.strip())) {
                return "; the password begins or ends with a space";
            }
            return Normalizer.isNormalized(password, Normalizer.Form.NFC)
                    ? ""
                    : "; the password has decomposed accents";
        }

        /**
         * Returns the exception for a failed login, and delays the next one. The code is UNAUTHENTICATED, because gRPC
         * does not let call credentials fail with the store's own code, INVALID_ARGUMENT.
         */
        private StatusRuntimeException refusal(String text, @Nullable Throwable cause) {
            pauseEndNanos = after(PAUSE_MILLIS);
            return Status.UNAUTHENTICATED.withDescription(text).withCause(cause).asRuntimeException();
        }
    }

    private <A> ClientCall.Listener<A> forgettingRefused(
            ClientCall.Listener<A> listener, CompletableFuture<Token> token) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onMessage(A message) {
                if (message instanceof WatchResponse watch && watch.getCanceled()) {
                    forgetIf(watch.getCancelReason());
                }
                super.onMessage(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                forgetIf(status.getDescription());
                super.onClose(status, trailers);
            }

            private void forgetIf(@Nullable String reason) {
                if (EtcdSecurity.isTokenRefused(reason)) {
                    token.thenAccept(refused -> current.compareAndSet(refused, null));
                }
            }
        };
    }

    /** Call credentials that delay a call until its auth token is available, and then attach the token. */
    private static final class Presented extends CallCredentials {
        private final CompletableFuture<Token> token;

        Presented(CompletableFuture<Token> token) {
            this.token = token;
        }

        @Override
        public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
            token.whenComplete((present, failure) -> {
                if (failure != null) {
                    applier.fail(Status.fromThrowable(failure));
                    return;
                }
                Metadata metadata = new Metadata();
                if (!present.text.isEmpty()) {
                    metadata.put(TOKEN, present.text);
                }
                applier.apply(metadata);
            });
        }
    }
}
