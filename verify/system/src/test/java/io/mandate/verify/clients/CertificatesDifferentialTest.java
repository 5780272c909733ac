package io.mandate.verify.clients;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mandate.tls.Pem;
import io.mandate.tls.PemFiles;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerKind;
import io.mandate.verify.process.TestedServer;
import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which clients' certificates etcd and Mandate take. The manual lists each row in which they differ. */
@Tag("servers")
@Tag("rehearsal")
@Tag("reference-etcd")
@Timeout(300)
class CertificatesDifferentialTest {
    private static final int ANSWER_MILLIS_MAX = 30_000;

    /** Who accepts it, and a {@link CertificateChain}. */
    private static final List<String> CASES = """
            both    | - > -
            both    | - > - > - > -
            both    | eku=client
            both    | - > subject=O=example
            both    | - > subject=CN=Zoë,O=example
            both    | - > subject= san=dns:a.example critical
            etcd    | - > subject= san=dns:a.example
            both    | - > san=dns:stack_etcd
            both    | - > san=dns:stack_etcd critical
            both    | - > san=dns:*.example san=dns:A.Example san=dns:1.example
            both    | - > san=ip:10.0.0.1 san=ip:::1 san=mail:a@a.example san=uri:spiffe://a.example/app
            both    | - > serial=0
            both    | - > ca=true
            both    | - > unknown-extension
            neither | - > unknown-extension critical
            neither | - > unknown-extension critical > -
            mandate | unknown-extension critical > -
            mandate | - > hash=SHA1
            both    | hash=SHA1 > -
            neither | - > from=-3
            neither | - > from=1
            neither | - > from=-3 > -
            neither | from=-3 > -
            neither | from=1 > -
            both    | - > eku=client critical
            both    | - > eku=server eku=client
            both    | - > eku=any
            neither | - > eku=server
            both    | - > only-enciphers
            neither | - > only-enciphers > -
            neither | only-enciphers > -
            both    | eku=client > eku=any > eku=client
            both    | - > eku=client critical > -
            neither | eku=server > eku=client
            neither | eku=server > -
            neither | - > eku=server > eku=client
            neither | ca=false > -
            neither | - > ca=false > -
            both    | ca=1 > ca=0 > -
            neither | ca=0 > - > -
            neither | - > ca=0 > - > -
            both    | permit=dns:a.example > -
            both    | permit=dns:a.example > subject=CN=b.example
            both    | permit=dns:a.example > san=dns:a.example san=dns:X.A.example san=dns:*.a.example san=ip:10.0.0.1
            both    | permit=dns:a.example > san=dns:stack_etcd.a.example
            neither | permit=dns:a.example > san=dns:a.example san=dns:b.example
            neither | permit=dns:a.example > san=dns:aa.example
            neither | permit=dns:a.example > - > san=dns:b.example
            neither | permit=dns:a.example > san=dns:b.example > san=dns:a.example
            both    | permit=dns:.a.example > san=dns:x.a.example
            neither | permit=dns:.a.example > san=dns:a.example
            both    | exclude=dns:a.example > san=dns:b.example
            neither | exclude=dns:a.example > san=dns:x.a.example
            neither | exclude=dns:a.example > san=dns:*.example
            both    | permit=ip:10.0.0.0/8 > san=ip:10.200.0.1
            neither | permit=ip:10.0.0.0/8 > san=ip:11.0.0.1
            neither | permit=ip:10.0.0.0/8 > san=ip:::1
            neither | exclude=ip:10.0.0.0/8 > san=ip:10.0.0.1
            both    | permit=mail:a.example > san=mail:app@a.example
            neither | permit=mail:app@a.example > san=mail:root@a.example
            both    | permit=uri:a.example > san=uri:spiffe://a.example/app
            neither | permit=uri:a.example > san=uri:spiffe://b.example/a.example
            both    | - > permit=dns:a.example > san=dns:x.a.example
            both    | - > permit=dns:a.example > san=dns:stack_etcd.a.example
            neither | - > permit=dns:a.example > san=dns:b.example
            etcd    | - > permit=dns:a.example > subject=CN=b.example
            """.lines().toList();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void acceptsTheCertificatesOfItsRows(ServerKind kind) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.of(TestedServer.of(kind).withMutualTls(), 1, directory)) {
            Path trusted = cluster.certificates().file("authority");
            TrustManager ofNode = PemFiles.read(trusted, Pem::trust);
            List<CertificateChain> chains = new ArrayList<>();
            for (String row : CASES) {
                CertificateChain chain = CertificateChain.of(row.substring(row.indexOf('|') + 2), chains.size());
                Files.writeString(trusted, chain.root(), StandardOpenOption.APPEND);
                chains.add(chain);
            }
            URI node = URI.create(cluster.start().node(0).clientUrl());

            SoftAssertions softly = new SoftAssertions();
            for (int i = 0; i < chains.size(); i++) {
                String row = CASES.get(i);
                softly.assertThat(isServed(chains.get(i), ofNode, node))
                        .as(row)
                        .isEqualTo(
                                row.startsWith("both") || row.startsWith(kind == ServerKind.ETCD ? "etcd" : "mandate"));
            }
            softly.assertAll();
        }
    }

    private static boolean isServed(CertificateChain chain, TrustManager ofNode, URI node)
            throws GeneralSecurityException, IOException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(Pem.keys(chain.presented(), chain.key()).getKeyManagers(), new TrustManager[] {ofNode}, null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(node.getHost(), node.getPort())) {
            socket.setSoTimeout(ANSWER_MILLIS_MAX);
            try {
                socket.getOutputStream().write("GET /version HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(US_ASCII));
                return socket.getInputStream().read() >= 0;
            } catch (SSLException | SocketException refused) {
                return false;
            }
        }
    }
}
