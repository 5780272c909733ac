package io.mandate.store.kubernetes;

import io.mandate.store.support.BearerToken;
import io.mandate.store.support.RenewedCredential;
import io.mandate.store.support.RenewedCredential.Issued;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the current bearer token and TLS context for each request, from the {@link KubernetesOptions}. Both normally
 * come from one {@link Login} (a pod or a kubeconfig), but the user may override either. The login's proxy and
 * impersonation settings apply unless both are overridden. Thread-safe.
 */
final class Credentials {
    /**
     * The credentials with which one request is sent.
     *
     * @param ofToken the settings from the source of the bearer token
     * @param ofTls the settings from the source of the certificates
     */
    record Shown(Access ofToken, Access ofTls) {
        Access joined() {
            return new Access(
                    ofToken.token(),
                    (ofToken.impersonation().isEmpty() ? ofTls : ofToken).impersonation(),
                    ofTls.tls(),
                    (ofTls.proxy() == null ? ofToken : ofTls).proxy());
        }
    }

    private final RenewedCredential<Access> tokens;
    private final @Nullable RenewedCredential<Access> certificates;
    private final Access fixed;

    /**
     * Creates the credentials from the options.
     *
     * @param server the server's name in messages
     */
    Credentials(String server, KubernetesOptions options) {
        this.fixed = new Access("", options.tls());
        this.tokens = options.token() instanceof Login login
                ? login.access()
                : new RenewedCredential<>(
                        "the token for " + server,
                        () -> Issued.of(
                                new Access(BearerToken.checked(options.token().get()), options.tls())));
        this.certificates = ClusterTls.loginOf(options.tls()).map(Login::access).orElse(null);
    }

    /** Returns the current credentials, and may block while their source is asked. */
    Shown present() {
        Access token = tokens.get();
        if (certificates == null) {
            return new Shown(token, fixed);
        }
        return new Shown(token, certificates == tokens ? token : certificates.get());
    }

    /** Waits for fresh credentials after a rejection. Returns the same ones if the sources have nothing newer. */
    Shown instead(Shown refused) {
        Access token = tokens.instead(refused.ofToken());
        if (certificates == null) {
            return new Shown(token, fixed);
        }
        return new Shown(token, certificates == tokens ? token : certificates.instead(refused.ofTls()));
    }

    /** Reloads the certificates after a TLS failure, because the CA or the client certificate may have been rotated. */
    void reloadCertificates(Shown failed) {
        if (certificates != null) {
            certificates.instead(failed.ofTls());
        }
    }
}
