package io.mandate.verify.process;

import io.grpc.netty.GrpcSslContexts;
import io.mandate.server.files.PrivateFiles;
import io.mandate.server.tls.CertifiedKey;
import io.mandate.tls.Pem;
import io.mandate.tls.PemFiles;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** An authority of one cluster, and the files of what it has signed. Each file has a certificate and its key. */
public final class ClusterCertificates {
    private final CertifiedKey authority = CertifiedKey.selfSigned("authority", List.of());
    private final Path directory;

    /** Writes the files "authority", "node" and "root" into a directory. */
    public ClusterCertificates(Path directory) {
        this.directory = directory;
        try {
            authority.writeCertificate(file("authority"));
            renewNodes();
            issue("root");
            revoke();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public CertifiedKey authority() {
        return authority;
    }

    /** "authority", "node", "root", or what was issued. */
    public Path file(String name) {
        return directory.resolve(name + ".pem");
    }

    /** Writes the file of a client with this common name. */
    public CertifiedKey issue(String name) throws IOException {
        CertifiedKey issued = authority.issue(name, List.of());
        issued.write(file(name));
        return issued;
    }

    /** Replaces the certificate that all nodes share. */
    public CertifiedKey renewNodes() throws IOException {
        CertifiedKey issued = authority.issue("node", List.of("127.0.0.1"));
        issued.write(file("node"));
        return issued;
    }

    /** Replaces the list of revoked clients. */
    public void revoke(CertifiedKey... revoked) throws IOException {
        Date now = Date.from(Instant.now());
        X509v2CRLBuilder list = new JcaX509v2CRLBuilder(authority.certificate(), now);
        Stream.of(revoked)
                .forEach(client -> list.addCRLEntry(client.certificate().getSerialNumber(), now, 0));
        try {
            byte[] signed = list.build(new JcaContentSignerBuilder("SHA256withECDSA").build(authority.key()))
                    .getEncoded();
            PrivateFiles.write(directory.resolve("revoked.crl"), out -> out.write(signed));
        } catch (OperatorCreationException failed) {
            throw new IOException(failed);
        }
    }

    List<String> nodeFlags() {
        return Stream.concat(
                        Stream.of("--", "--peer-")
                                .flatMap(port -> Stream.of(
                                        port + "cert-file=" + file("node"),
                                        port + "key-file=" + file("node"),
                                        port + "trusted-ca-file=" + file("authority"),
                                        port + "client-cert-auth=true")),
                        Stream.of("--client-crl-file=" + directory.resolve("revoked.crl")))
                .toList();
    }

    /** For a client with the certificate of this name. */
    public SSLContext context(String name) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    PemFiles.keys(file(name), file(name)).getKeyManagers(),
                    new TrustManager[] {PemFiles.read(file("authority"), Pem::trust)},
                    null);
            return context;
        } catch (GeneralSecurityException failed) {
            throw new IllegalStateException(failed);
        }
    }

    /** As {@link #context}, for gRPC. */
    public SslContext forGrpc(String name) {
        try {
            return GrpcSslContexts.forClient()
                    .keyManager(PemFiles.keys(file(name), file(name)))
                    .trustManager(file("authority").toFile())
                    .build();
        } catch (SSLException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
