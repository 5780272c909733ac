package io.mandate.cli.node;

import io.mandate.cli.exit.SettingException;
import io.mandate.server.tls.KeyFileFaults;
import io.mandate.server.tls.TlsOptions;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings for TLS, under etcd's names. */
final class TlsFlags {
    private static final List<String> VERSIONS = List.of("TLS1.2", "TLS1.3");

    /**
     * Matches the broken cipher suites, which are dropped. Go still supports them, and old hardening guides list them.
     */
    private static final String BROKEN = "TLS_\\w+_WITH_(RC4|3DES)_\\w+";

    @Option(
            names = "--cert-file",
            paramLabel = "FILE",
            description = "The certificate for client URLs with https, in PEM. Changed files are read again.")
    private @Nullable Path certificate;

    @Option(names = "--key-file", paramLabel = "FILE", description = "Its private key.")
    private @Nullable Path key;

    @Option(
            names = "--trusted-ca-file",
            paramLabel = "FILE",
            description = "Clients need a certificate that one of these CAs has signed.")
    private @Nullable Path authorities;

    @Option(
            names = "--client-cert-auth",
            description = "A client without a token is the user with its certificate's common name.")
    boolean certificateUsers;

    @Option(names = "--client-crl-file", paramLabel = "FILE", description = "Revoked certificates of clients.")
    private @Nullable Path revoked;

    @Option(
            names = "--client-cert-allowed-hostname",
            paramLabel = "HOST",
            split = ",",
            description = "A client's certificate must be valid for one of these.")
    private List<String> hostNames = new ArrayList<>();

    @Option(
            names = "--client-cert-allowed-cn",
            paramLabel = "NAME",
            split = ",",
            description = "A client's certificate must have one of these common names.")
    private List<String> commonNames = new ArrayList<>();

    @Option(names = "--auto-tls", description = "Encrypt clients' connections with a self-signed certificate.")
    private boolean selfSigned;

    @Option(
            names = "--peer-cert-file",
            paramLabel = "FILE",
            description = "The certificate for the other members, valid for the host in this node's peer URL.")
    private @Nullable Path peerCertificate;

    @Option(names = "--peer-key-file", paramLabel = "FILE", description = "Its private key.")
    private @Nullable Path peerKey;

    @Option(
            names = "--peer-client-cert-file",
            paramLabel = "FILE",
            description = "The certificate with which this node connects to other members (--peer-cert-file).")
    private @Nullable Path connectingCertificate;

    @Option(names = "--peer-client-key-file", paramLabel = "FILE", description = "Its private key.")
    private @Nullable Path connectingKey;

    @Option(
            names = "--peer-trusted-ca-file",
            paramLabel = "FILE",
            description = "The CAs of the members' certificates.")
    private @Nullable Path peerCas;

    @Option(
            names = "--peer-client-cert-auth",
            description = "Members check each other's certificates; with --peer-cert-file they always do.")
    private boolean peersChecked;

    @Option(names = "--peer-crl-file", paramLabel = "FILE", description = "Revoked certificates of members.")
    private @Nullable Path peerRevoked;

    @Option(
            names = "--peer-cert-allowed-hostname",
            paramLabel = "HOST",
            split = ",",
            description = "A member's certificate must also be valid for one of these.")
    private List<String> peerHostNames = new ArrayList<>();

    @Option(
            names = "--peer-cert-allowed-cn",
            paramLabel = "NAME",
            split = ",",
            description = "A member's certificate must have one of these common names.")
    private List<String> peerCommonNames = new ArrayList<>();

    @Option(
            names = "--peer-auto-tls",
            description = "Encrypt members' connections with a self-signed certificate; nobody is checked.")
    private boolean peerSelfSigned;

    @Option(
            names = "--cipher-suites",
            paramLabel = "NAME",
            split = ",",
            description = "Those of TLS 1.2, by their IANA names (ECDHE with AES-GCM or ChaCha20).")
    private List<String> cipherSuites = new ArrayList<>();

    @Option(
            names = "--tls-min-version",
            paramLabel = "TLS1.2|TLS1.3",
            description = "The oldest version (${DEFAULT-VALUE}).")
    private String versionMin = "TLS1.2";

    @Option(
            names = "--tls-max-version",
            paramLabel = "TLS1.2|TLS1.3",
            description = "The newest version (${DEFAULT-VALUE}).")
    private String versionMax = "TLS1.3";

    @Nullable
    TlsOptions forClients(List<URI> urls, Findings findings) {
        requireCas(
                "--",
                authorities,
                certificateUsers || revoked != null || !hostNames.isEmpty() || !commonNames.isEmpty());
        return options(
                "--",
                certificate,
                key,
                selfSigned && isNeeded("--auto-tls", urls, findings),
                authorities == null ? null : new TlsOptions.Trust(authorities, revoked, hostNames, commonNames),
                null);
    }

    @Nullable
    TlsOptions forPeers(@Nullable URI url, Findings findings) {
        requireCas(
                "--peer-",
                peerCas,
                peersChecked || peerRevoked != null || !peerHostNames.isEmpty() || !peerCommonNames.isEmpty());
        if (peerCertificate == null && peerCas != null) {
            throw new SettingException("--peer-trusted-ca-file needs --peer-cert-file, which those CAs have signed");
        }
        return options(
                "--peer-",
                peerCertificate,
                peerKey,
                peerSelfSigned
                        && isNeeded("--peer-auto-tls", Stream.ofNullable(url).toList(), findings),
                peerCas == null ? null : new TlsOptions.Trust(peerCas, peerRevoked, peerHostNames, peerCommonNames),
                connecting());
    }

    /**
     * Whether to honour a flag for a self-signed certificate. It is ignored if all URLs are local and unencrypted,
     * because such a certificate proves nothing, and nobody eavesdrops within one machine.
     */
    private static boolean isNeeded(String flag, List<URI> urls, Findings findings) {
        if (urls.isEmpty() || urls.stream().anyMatch(url -> FlagUrls.isEncrypted(url) || !FlagUrls.isLocal(url))) {
            return true;
        }
        findings.ignored(flag, "no URL has https, and only this machine can connect", true);
        return false;
    }

    void noteUnused(Findings findings) {
        cipherSuites.stream()
                .filter(suite -> suite.matches(BROKEN))
                .forEach(suite -> findings.ignored("--cipher-suites " + suite, "the JVM has disabled it", false));
        if (!cipherSuites.isEmpty() && !hasTls()) {
            findings.ignored("--cipher-suites", "no port has TLS", true);
        }
    }

    Stream<String> faultsOfFiles() {
        return Stream.of(
                        KeyFileFaults.ofPair(certificate, key),
                        KeyFileFaults.ofTrust(authorities, revoked),
                        KeyFileFaults.ofPair(peerCertificate, peerKey),
                        KeyFileFaults.ofPair(connectingCertificate, connectingKey),
                        KeyFileFaults.ofTrust(peerCas, peerRevoked),
                        faultsOfSuites())
                .flatMap(faults -> faults);
    }

    private Stream<String> faultsOfSuites() {
        if (cipherSuites.isEmpty() || !hasTls()) {
            return Stream.empty();
        }
        List<String> known = List.of(((SSLSocketFactory) SSLSocketFactory.getDefault()).getSupportedCipherSuites());
        // Do not report the RSA suites that the JVM may have disabled: it accepts them, and offers only the others.
        return suites().stream()
                .filter(suite -> !known.contains(suite) && !suite.startsWith("TLS_RSA_WITH_AES_"))
                .map(suite -> "--cipher-suites has " + suite + ", which this JVM does not know: correct or remove it");
    }

    /** Returns the usable cipher suites under the JVM's names. Go has two names for some suites. */
    private List<String> suites() {
        return cipherSuites.stream()
                .filter(suite -> !suite.matches(BROKEN))
                .map(suite -> suite.endsWith("POLY1305") ? suite + "_SHA256" : suite)
                .toList();
    }

    private boolean hasTls() {
        return certificate != null || peerCertificate != null || selfSigned || peerSelfSigned;
    }

    private TlsOptions.@Nullable KeyFiles connecting() {
        if (connectingCertificate == null && connectingKey == null) {
            return null;
        }
        if (connectingCertificate == null || connectingKey == null || peerCertificate == null) {
            throw new SettingException(
                    "--peer-client-cert-file and --peer-client-key-file go together, and need --peer-cert-file");
        }
        return new TlsOptions.KeyFiles(connectingCertificate, connectingKey);
    }

    /**
     * Refuses certificate checks without a CA file. etcd would trust the public CAs instead, which sign for everybody.
     */
    private static void requireCas(String prefix, @Nullable Path given, boolean needed) {
        if (needed && given == null) {
            throw new SettingException(
                    prefix + "client-cert-auth, revocation lists and allowed names need " + prefix + "trusted-ca-file");
        }
    }

    private @Nullable TlsOptions options(
            String prefix,
            @Nullable Path chain,
            @Nullable Path privateKey,
            boolean automatic,
            TlsOptions.@Nullable Trust trust,
            TlsOptions.@Nullable KeyFiles connecting) {
        List<String> protocols = protocols();
        if (chain == null && privateKey == null && !automatic && trust == null) {
            return null;
        }
        if ((chain == null) != (privateKey == null) || (chain == null && !automatic)) {
            throw new SettingException("TLS needs both " + prefix + "cert-file and " + prefix + "key-file");
        }
        List<String> suites = suites();
        if (suites.isEmpty() && !cipherSuites.isEmpty()) {
            throw new SettingException("--cipher-suites has only RC4 and 3DES, which are broken: add another suite");
        }
        return new TlsOptions(chain, privateKey, trust, protocols, suites, connecting);
    }

    private List<String> protocols() {
        int first = VERSIONS.indexOf(versionMin);
        int last = VERSIONS.indexOf(versionMax);
        if (first < 0 || last < first) {
            throw new SettingException("--tls-min-version '" + versionMin + "' and --tls-max-version '" + versionMax
                    + "' must each be one of " + VERSIONS + ", and the minimum must not be above the maximum");
        }
        if (first > 0 && !cipherSuites.isEmpty()) {
            throw new SettingException("--cipher-suites applies only to TLS 1.2, which --tls-min-version excludes:"
                    + " remove --cipher-suites, or allow TLS 1.2");
        }
        return TlsOptions.PROTOCOLS.subList(first, last + 1);
    }
}
