package io.mandate.store.kubernetes;

import java.net.URI;
import io.mandate.election.store.StoreException;
import io.mandate.store.support.RenewedCredential;
import io.mandate.store.support.RenewedCredential.Issued;
import java.util.function.Supplier;

/**
 * The credentials of a pod or a kubeconfig, whose token and certificates change while a store runs. Options hold it as
 * their source of tokens, and in their {@link ClusterTls}; {@link Credentials} finds it there. Thread-safe.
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
     * @param costly whether the source runs a program each time. It is then asked now, because many programs need
     *     longer than a request may take
     */
    static Login to(URI server, Supplier<Issued<Access>> source, boolean costly) {
        Login login = new Login(new RenewedCredential<>("the credentials for " + server, source), costly);
        if (costly) {
            try {
                login.access.get();
            } catch (StoreException failed) {
                // A plugin may fail for a while, as a server may. Each request runs it again, and says why it fails.
            }
        }
        return login;
    }

    RenewedCredential<Access> access() {
        return access;
    }

    /** For a caller who takes the token out of the options, and so cannot tell this object of a refusal. */
    @Override
    public String get() {
        Access present = access.get();
        return (costly ? present : access.instead(present)).token();
    }
}
