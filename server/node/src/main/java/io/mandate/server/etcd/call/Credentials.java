package io.mandate.server.etcd.call;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.mandate.server.tls.CertificateNames;
import java.net.SocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The auth token and the certificate name that a client has presented with a call. TLS has verified the certificate
 * chain; the token and the user are not checked yet.
 *
 * @param token null if there is none
 * @param commonName the common name in the client's certificate; empty if there is none
 */
public record Credentials(
        @Nullable String token, String commonName, @Nullable SocketAddress address) {
    static final Credentials NONE = new Credentials(null, "", null);

    private static final Metadata.Key<String> TOKEN = RequestMetadata.key("token");
    private static final Metadata.Key<String> AUTHORIZATION = RequestMetadata.key("authorization");
    private static final String BEARER = "Bearer ";
    private static final String COMMON_NAME = "mandate.commonName";

    /** Reads the credentials from a call's metadata and TLS session. */
    public static Credentials of(ServerCall<?, ?> call, Metadata metadata) {
        String token = metadata.get(metadata.containsKey(TOKEN) ? TOKEN : AUTHORIZATION);
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return new Credentials(
                token != null && token.startsWith(BEARER) ? token.substring(BEARER.length()) : token,
                session == null ? "" : commonName(session),
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    }

    /**
     * The common name in the client's certificate; empty if there is none. It is cached in the TLS session, so that a
     * certificate is parsed only once for a connection.
     */
    private static String commonName(SSLSession session) {
        if (session.getValue(COMMON_NAME) instanceof String known) {
            return known;
        }
        String name = CertificateNames.certificateOf(session)
                .map(CertificateNames::commonName)
                .orElse("");
        session.putValue(COMMON_NAME, name);
        return name;
    }

    boolean areEmpty() {
        return token == null && commonName.isEmpty();
    }

    /** Describes the credentials by their address only, so that the token never reaches a log. */
    @Override
    public String toString() {
        return "Credentials[" + address + "]";
    }
}
