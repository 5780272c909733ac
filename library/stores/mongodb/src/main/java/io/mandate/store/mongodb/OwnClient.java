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
 * The client of a store that was opened by its address. The driver cannot change a login, so the client is replaced
 * when the server refuses it and the files of the login have changed. Not before: a file may have the new password
 * earlier than the server.
 */
final class OwnClient implements ClientSource {
    private static final Logger LOG = LoggerFactory.getLogger(OwnClient.class);

    private final Supplier<MongoClientSettings> settings;
    private @Nullable MongoCredential login;
    private volatile MongoClient client;
    private boolean closed;

    /** @param settings with the login as it is now; throws {@link IllegalArgumentException} if that cannot be read */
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

    /** On another thread, because the driver first tells the server of its sessions, which may not answer. */
    private static void closeSoon(MongoClient client) {
        Daemons.named("mandate-mongodb-close").newThread(client::close).start();
    }
}
