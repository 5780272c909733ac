package io.mandate.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.etcdapi.ResponseHeader;
import io.mandate.fixtures.ExternalTool;
import io.mandate.server.tls.CertifiedKey;
import io.mandate.verify.process.ClusterCertificates;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.TestedServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * etcdctl prints the same for Mandate as for etcd, with certificates, users and roles. Both transcripts are kept in
 * {@code target/etcdctl-transcripts}.
 */
@Tag("servers")
@Tag("rehearsal")
@Tag("reference-etcd")
@Timeout(600)
class SecurityTranscriptTest {
    /** Each line has the name of a certificate, and a command. */
    private static final String SCRIPT = """
            root auth status
            root auth enable
            root user add root:secret
            root user add root:again
            root user add app:pw
            root user add service --no-password
            root role add writer
            root role add writer
            root role grant-permission writer readwrite app/ --prefix
            root role grant-permission writer read config
            root role grant-permission writer write x z
            root role grant-permission writer read zz --from-key
            root role grant-permission absent read a
            root user grant-role app writer
            root user grant-role service writer
            root user grant-role app absent
            root auth enable
            root auth status -w json
            root user list
            root role list
            root user get app --detail
            root role get writer -w json
            root role get root
            root user delete root
            root user revoke-role root root
            service put app/1 one
            service put config no
            service get app/ --prefix
            service get a z
            service user get service
            service user get app
            service role get writer
            service member list
            service endpoint health
            service compaction 1
            service snapshot save refused.db
            service move-leader SECOND
            stranger get app/1
            stranger user list
            stranger --user app:pw get app/1
            stranger --user app:wrong get app/1
            stranger --user service:any get app/1
            stranger --user absent:any get app/1
            stranger --user app:pw lock app/mutex true
            stranger --user app:pw lock other/mutex true
            stranger --user app:pw watch other
            root user passwd app --interactive=false
            stranger --user app:pw get app/1
            stranger --user app:typed get app/1
            root role revoke-permission writer app/ --prefix
            root role revoke-permission writer app/ --prefix
            service get app/1
            root user revoke-role app writer
            root user revoke-role app writer
            root role delete writer
            root user get service
            root user delete app
            root snapshot save saved.db
            root get app/1 --cacert other.pem --insecure-skip-tls-verify
            stranger --user root:secret move-leader SECOND
            root auth disable
            stranger get app/1
            """;

    /** Commands that get no connection, and wait for one until their timeout. */
    private static final String REFUSED = """
            foreign get app/1
            expired get app/1
            revoked get app/1
            root get app/1 --cacert other.pem
            root get app/1 --endpoints https://localhost:PORT
            """;

    /** With TLS 1.3 a client learns of its refusal by an alert, a reset or a broken pipe, whichever comes first. */
    private static final Pattern LAST_CONNECTION = Pattern.compile("(?m)(?<=DeadlineExceeded desc = )(?!.*x509).*$");

    @TempDir
    private Path directory;

    @Test
    void mandatesTranscriptEqualsEtcds() throws IOException {
        Path etcdctl = ExternalTool.ETCDCTL_3_5.path();
        Transcript etcd = play(etcdctl, TestedServer.etcd());
        assertThat(etcd.differencesTo(play(etcdctl, TestedServer.mandate()))).isEmpty();
        assertThat(etcd.succeeded()).isGreaterThan(etcd.steps().size() / 2);
    }

    private Transcript play(Path program, ServerBinary server) throws IOException {
        try (ProcessCluster cluster =
                ProcessCluster.of(server.withMutualTls(), 3, directory, "--bcrypt-cost=4", "--election-timeout=2000")) {
            issue(cluster.certificates());
            EtcdctlScript.makeFirstNodeLead(cluster.start());
            TranscriptNormalizer normalizer = names(cluster);
            Etcdctl etcdctl = new Etcdctl(program, cluster);
            etcdctl.useEndpoint(cluster.node(0).clientUrl());
            String second = Long.toHexString(cluster.status(1).getHeader().getMemberId());
            Function<String, Etcdctl.Running> start = line -> etcdctl.start(
                    line.contains("passwd") ? "typed\n" : "",
                    arguments(line.replace("SECOND", second).replace("PORT", port(cluster))));

            List<Transcript.Step> steps = new ArrayList<>();
            SCRIPT.lines().forEach(line -> steps.add(step(line, start.apply(line), normalizer)));
            Map<String, Etcdctl.Running> waiting = new LinkedHashMap<>();
            REFUSED.lines().forEach(line -> waiting.put(line, start.apply(line + " --command-timeout 5s")));
            waiting.forEach((line, running) -> steps.add(step(line, running, normalizer)));

            Transcript transcript = new Transcript(steps);
            Path folder = Files.createDirectories(Path.of("target", "etcdctl-transcripts"));
            Files.writeString(folder.resolve("security-at-" + server.kind() + ".txt"), transcript.toString());
            return transcript;
        }
    }

    private static void issue(ClusterCertificates certificates) throws IOException {
        certificates.issue("service");
        certificates.issue("stranger");
        certificates.revoke(certificates.issue("revoked"));
        certificates
                .authority()
                .issue("root", List.of(), Instant.now().minusSeconds(60))
                .write(certificates.file("expired"));
        CertifiedKey other = CertifiedKey.selfSigned("authority", List.of());
        other.writeCertificate(certificates.file("other"));
        other.issue("root", List.of()).write(certificates.file("foreign"));
    }

    private static String port(ProcessCluster cluster) {
        return Integer.toString(URI.create(cluster.node(0).clientUrl()).getPort());
    }

    private static TranscriptNormalizer names(ProcessCluster cluster) {
        TranscriptNormalizer normalizer = new TranscriptNormalizer();
        for (int i = 0; i < cluster.size(); i++) {
            ResponseHeader header = cluster.status(i).getHeader();
            normalizer.nameId(header.getClusterId(), "cluster");
            normalizer.nameId(header.getMemberId(), "member-n" + i);
            normalizer.name(cluster.node(i).endpoint(), "client-n" + i);
            normalizer.name(cluster.node(i).peerUrl(), "peer-n" + i);
        }
        normalizer.name("localhost:" + port(cluster), "other-name");
        return normalizer;
    }

    private static List<String> arguments(String line) {
        return List.of(line.replaceFirst("(\\w+)", "--cacert authority.pem --cert $1.pem --key $1.pem")
                .split(" ", -1));
    }

    private static Transcript.Step step(String line, Etcdctl.Running running, TranscriptNormalizer normalizer) {
        Etcdctl.Output output = running.awaitEnd();
        return new Transcript.Step(
                line,
                "",
                normalizer.normalize(output.stdout()),
                LAST_CONNECTION.matcher(normalizer.normalize(output.stderr())).replaceAll("<refused>"),
                Integer.toString(output.exitCode()));
    }
}
