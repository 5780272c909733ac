package io.mandate.store.kubernetes;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Certificates and keys for tests, made by openssl: an authority, a server at 127.0.0.1, and a client. */
final class TestFiles {
    static final String AUTHORITY = read("authority.crt");
    static final String SERVER = read("server.crt");
    static final String CLIENT = read("client.crt");

    /** In SEC 1. */
    static final String SERVER_KEY = read("server.key");

    /** In PKCS #1. */
    static final String CLIENT_KEY = read("client.key");

    private TestFiles() {}

    private static String read(String name) {
        try (InputStream file = TestFiles.class.getResourceAsStream(name)) {
            if (file == null) {
                throw new IllegalStateException("there is no " + name + " beside this class");
            }
            return new String(file.readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
