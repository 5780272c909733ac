package io.mandate.store.kubernetes;

import io.mandate.store.support.BearerToken;
import io.mandate.store.support.RenewedCredential;
import io.mandate.store.support.RenewedCredential.Issued;
import org.jspecify.annotations.Nullable;

/**
 * The token and the certificates of options. Both are of one {@link Login}, unless the user has replaced one of them.
 * Its proxy and its impersonation hold for as long as the other is left. Thread-safe.
 */
final class Credentials {
    /** What one request was sent with. */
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

    /** @param server in messages */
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

    /** May wait for a source. */
    Shown present() {
        Access token = tokens.get();
        if (certificates == null) {
            return new Shown(token, fixed);
        }
        return new Shown(token, certificates == tokens ? token : certificates.get());
    }

    /** Waits for the sources. Equal to what was refused if they have nothing else. */
    Shown instead(Shown refused) {
        Access token = tokens.instead(refused.ofToken());
        if (certificates == null) {
            return new Shown(token, fixed);
        }
        return new Shown(token, certificates == tokens ? token : certificates.instead(refused.ofTls()));
    }

    /** After a failure of TLS: the authority or the client's certificate may have been replaced. */
    void reloadCertificates(Shown failed) {
        if (certificates != null) {
            certificates.instead(failed.ofTls());
        }
    }
}
