package io.mandate.store.kubernetes;

import io.mandate.election.store.StoreException;
import io.mandate.store.support.RenewedCredential;
import io.mandate.store.support.RenewedCredential.Issued;
import java.net.URI;
import java.util.function.Supplier;

/**
 * The automatically refreshed token and certificates of a pod's service account or a kubeconfig's user.
 * {@link KubernetesOptions} has only a token supplier and an SSL context, so this object acts as that supplier and is
 * wrapped in a {@link ClusterTls}. {@link Credentials} unwraps it from both. Thread-safe.
 */
final class Login implements Supplier<String> {
    private final RenewedCredential<Access> access;
    private final boolean costly;

    private Login(RenewedCredential<Access> access, boolean costly) {
        this.access = access;
        this.costly = costly;
    }

    /**
     * Returns a login that takes its credentials from a source.
     *
     * @param costly whether the source runs a program each time. If so, this method fetches the first credentials in
     *     advance, because many programs need longer than a request may take
     */
    static Login to(URI server, Supplier<Issued<Access>> source, boolean costly) {
        Login login = new Login(new RenewedCredential<>("the credentials for " + server, source), costly);
        if (costly) {
            try {
                login.access.get();
            } catch (StoreException failed) {
                // Ignore the failure, because a plugin may fail temporarily, as a server may. Each request runs it
                // again, and reports why it fails.
            }
        }
        return login;
    }

    RenewedCredential<Access> access() {
        return access;
    }

    /**
     * Returns the token to callers outside the store. They cannot report a rejected token, so each call asks the source
     * again, unless that would run a program.
     */
    @Override
    public String get() {
        Access present = access.get();
        return (costly ? present : access.instead(present)).token();
    }
}
