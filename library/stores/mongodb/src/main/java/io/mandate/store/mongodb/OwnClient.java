package io.mandate.store.mongodb;

import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCredential;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.mandate.election.spi.retry.LogText;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link MongoClient} that the store has created from a connection string, and closes itself. The driver cannot
 * change credentials, so the client is replaced when the server rejects the login and the credential files have
 * changed. A changed file alone is not enough, because it may get the new password before the server does.
 */
final class OwnClient implements ClientSource {
    private static final Logger LOG = LoggerFactory.getLogger(OwnClient.class);

    private final Supplier<MongoClientSettings> settings;
    private @Nullable MongoCredential login;
    private volatile MongoClient client;
    private boolean closed;

    /**
     * Creates the first client.
     *
     * @param settings supplies the client's settings with the current credentials, and throws
     *     {@link IllegalArgumentException} if they cannot be read
     */
    OwnClient(Supplier<MongoClientSettings> settings) {
        MongoClientSettings first = settings.get();
        this.settings = settings;
        this.login = first.getCredential();
        this.client = MongoClients.create(first);
    }

    @Override
    public MongoClient client() {
        return client;
    }

    @Override
    public synchronized void refused(MongoClient refused) {
        if (closed || !refused.equals(client)) {
            return;
        }
        try {
            MongoClientSettings next = settings.get();
            if (!Objects.equals(next.getCredential(), login)) {
                client = MongoClients.create(next);
                login = next.getCredential();
                LOG.info("store-login-replaced cause=\"MongoDB refused the earlier one, and its files have changed\"");
                closeSoon(refused);
            }
        } catch (IllegalArgumentException unreadable) {
            LOG.warn("store-login-unreadable cause=\"{}\"", LogText.escaped(unreadable.getMessage()));
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        closeSoon(client);
    }

    /** Closes a client on another thread, because the driver first ends its sessions on a server that may be silent. */
    private static void closeSoon(MongoClient client) {
        Daemons.named("mandate-mongodb-close").newThread(client::close).start();
    }
}
