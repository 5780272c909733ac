package io.mandate.store.etcd;

import java.util.Objects;

/** A user's name and password. The text of this object has no password. */
public record EtcdCredentials(String user, String password) {
    /** @throws IllegalArgumentException if the name is empty */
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
