package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.api.core.auth.PlainTextAuthProviderBase;
import com.datastax.oss.driver.api.core.metadata.EndPoint;
import io.mandate.election.internal.shared.integration.SecretFile;
import io.mandate.election.store.StoreException;
import java.nio.file.Path;

/**
 * A Cassandra authentication provider that reads the password from a file for each new connection, so that the password
 * can be rotated. Open connections stay authenticated. Thread-safe.
 */
final class PasswordInFile extends PlainTextAuthProviderBase {
    private final String user;
    private final SecretFile password;

    PasswordInFile(String user, Path file) {
        super("mandate");
        this.user = user;
        this.password = new SecretFile(file, "one line with the password", lines -> lines.size() == 1);
    }

    @Override
    protected Credentials getCredentials(EndPoint node, String serverAuthenticator) {
        try {
            return new Credentials(
                    user.toCharArray(), password.lines().getFirst().toCharArray());
        } catch (StoreException unusable) {
            throw new AuthenticationException(node, String.valueOf(unusable.getMessage()), unusable);
        }
    }
}
