package io.mandate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.raft.transport.PeerGreetings;
import io.mandate.server.tls.CertifiedKey;
import io.mandate.server.tls.TlsOptions;
import io.mandate.tls.PemFiles;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** TLS of one node's ports, seen from a socket. */
@Tag("integration")
@Timeout(120)
class NodeTlsTest {
    private static final String VERSION = "GET /version HTTP/1.1\r\nConnection: close\r\n\r\n";
    private static final List<String> HERE = List.of("127.0.0.1");

    private final CertifiedKey authority = CertifiedKey.selfSigned("authority", List.of());

    @TempDir
    private Path directory;

    private Path authorities;
    private Path own;
    private List<Integer> ports;

    @BeforeEach
    void issue() throws IOException {
        authorities = authority.writeCertificate(directory.resolve("authority"));
        own = authority.issue("node", HERE).write(directory.resolve("node"));
        ports = FreePorts.find(4);
    }

    private URI url(String scheme, int port) {
        return URI.create(scheme + "://127.0.0.1:" + ports.get(port));
    }

    private NodeOptions.Builder options() {
        TlsOptions tls = TlsOptions.mutual(own, own, authorities);
        return NodeOptions.builder("only", directory.resolve("data"))
                .listenClientUrls(List.of(url("https", 0)))
                .listenPeerUrl(url("https", 1))
                .clientTls(tls)
                .peerTls(tls);
    }

    private SocketFactory presenting(CertifiedKey client) throws Exception {
        Path file = client.write(directory.resolve("client"));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                PemFiles.keys(file, file).getKeyManagers(),
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                null);
        return context.getSocketFactory();
    }

    /** All that a port says before it closes the connection. */
    private String answer(SocketFactory sockets, int port, String request) throws IOException {
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        try (Socket socket = sockets.createSocket("127.0.0.1", ports.get(port))) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            socket.getInputStream().transferTo(answer);
        } catch (SSLException | SocketException refused) {
            // what came before counts
        }
        return answer.toString(StandardCharsets.ISO_8859_1);
    }

    @Test
    void onlyAMembersCertificateLearnsAnythingAtThePeerPort() throws Exception {
        try (Node node = Node.start(options().build())) {
            node.ready().join();
            SocketFactory member = presenting(authority.issue("node", HERE));
            for (String greeting : PeerGreetings.thatAreRefusedWithAReason()) {
                assertThat(answer(member, 1, greeting)).isNotEmpty();
                assertThat(answer(presenting(authority.issue("node", List.of("elsewhere.example"))), 1, greeting))
                        .isEmpty();
                assertThat(answer(presenting(CertifiedKey.selfSigned("authority", HERE)), 1, greeting))
                        .isEmpty();
                assertThat(answer(SocketFactory.getDefault(), 1, greeting))
                        .as("an alert at most")
                        .hasSizeLessThan(8);
            }
        }
    }

    @Test
    void eachAddressServesItsSchemesToTheAllowedHosts() throws Exception {
        TlsOptions tls = new TlsOptions(
                own,
                own,
                new TlsOptions.Trust(authorities, null, List.of("a.clients.example"), List.of()),
                List.of("TLSv1.2"),
                List.of("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"),
                null);
        try (Node node = Node.start(options()
                .listenClientUrls(List.of(url("https", 0), url("https", 2), url("http", 2)))
                .clientTls(tls)
                .build())) {
            node.ready().join();
            SocketFactory allowed = presenting(authority.issue("app", List.of("*.clients.example")));
            assertThat(List.of(
                            answer(allowed, 0, VERSION),
                            answer(allowed, 2, VERSION),
                            answer(SocketFactory.getDefault(), 2, VERSION)))
                    .allMatch(page -> page.contains("etcdserver"));
            assertThat(answer(SocketFactory.getDefault(), 0, VERSION)).isEmpty();
            assertThat(answer(presenting(authority.issue("a.clients.example", List.of("*.example"))), 0, VERSION))
                    .isEmpty();
            try (SSLSocket socket = (SSLSocket) allowed.createSocket("127.0.0.1", ports.get(0))) {
                assertThat(socket.getSession().getCipherSuite())
                        .isEqualTo(tls.cipherSuites().get(0));
            }
        }
    }

    @Test
    void selfSignedMembersFindEachOtherInPrivateDirectories() throws Exception {
        TlsOptions automatic = new TlsOptions(null, null, null, TlsOptions.PROTOCOLS, List.of(), null);
        Map<String, URI> cluster = Map.of("only", url("https", 1), "other", url("https", 3));
        try (Node one = Node.start(options()
                        .clientTls(automatic)
                        .peerTls(automatic)
                        .initialCluster(cluster)
                        .build());
                Node other = Node.start(NodeOptions.builder("other", directory.resolve("other"))
                        .listenClientUrls(List.of(url("http", 2)))
                        .listenPeerUrl(url("https", 3))
                        .peerTls(automatic)
                        .initialCluster(cluster)
                        .build())) {
            CompletableFuture.allOf(one.ready(), other.ready()).join();
            assertThat(answer(presenting(authority), 0, VERSION)).contains("etcdserver");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("data"))))
                    .isEqualTo("rwx------");
        }
    }

    @Test
    void unusableFilesAreNamedBeforeAnythingStarts() throws IOException {
        Path other = authority.issue("other", HERE).write(directory.resolve("other"));
        assertThatThrownBy(() -> Node.start(options()
                        .peerTls(TlsOptions.mutual(own, other, authorities))
                        .build()))
                .hasMessageContainingAll("peer port", other.toString(), "is not that of the first certificate");
        Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThatThrownBy(() -> Node.start(options().build())).hasMessageContaining("chmod 600");
        assertThat(directory.resolve("data")).doesNotExist();
    }
}
