package io.mandate.store.etcd;

import java.util.Objects;

/**
 * The name and password of a user of the store. {@code toString()} omits the password.
 *
 * @apiNote For applications.
 */
public record EtcdCredentials(String user, String password) {
    /**
     * Creates the credentials.
     *
     * @throws IllegalArgumentException if the user name is empty
     */
    public EtcdCredentials {
        Objects.requireNonNull(password, "password");
        if (user.isEmpty()) {
            throw new IllegalArgumentException("the user's name is empty: name a user of the store");
        }
    }

    @Override
    public String toString() {
        return "EtcdCredentials[" + user + "]";
    }
}
