package io.mandate.demo;

import io.mandate.server.tls.CertifiedKey;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The certificates of a demo with mutual TLS: a CA of its own, one for the nodes, and one for their clients. */
record DemoCertificates(Path authority, Path node, Path client) {
    static DemoCertificates create(Path directory) throws IOException {
        CertifiedKey authority = CertifiedKey.selfSigned("authority of the demo", List.of());
        return new DemoCertificates(
                authority.writeCertificate(directory.resolve("authority.pem")),
                authority.issue("node", List.of("127.0.0.1")).write(directory.resolve("node.pem")),
                authority.issue("candidate", List.of()).write(directory.resolve("candidate.pem")));
    }

    List<String> nodeFlags() {
        return Stream.of("--", "--peer-")
                .flatMap(prefix -> Stream.of(
                        prefix + "cert-file=" + node,
                        prefix + "key-file=" + node,
                        prefix + "trusted-ca-file=" + authority))
                .toList();
    }

    /** The end of the store's address. */
    String parameters() {
        return "?cacert=" + encoded(authority) + "&cert=" + encoded(client) + "&key=" + encoded(client);
    }

    private static String encoded(Path file) {
        return URLEncoder.encode(file.toString(), StandardCharsets.UTF_8);
    }
}
