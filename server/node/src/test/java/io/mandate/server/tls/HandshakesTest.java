package io.mandate.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mandate.server.Eventually;
import io.mandate.tls.Pem;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates and names that Go judges otherwise than the JDK, in handshakes between two ports. */
class HandshakesTest {
    private static final String HOST = "node.example";
    private static final String AUTHORITY = "CN=authority";
    private static final int ISSUER_FIELD = 3;
    private static final int SUBJECT_FIELD = 5;
    private static final int FLIGHTS_MAX = 50;

    private final CertifiedKey authority = CertifiedKey.selfSigned("authority", List.of());
    private final CertifiedKey node = authority.issue("node", List.of(HOST));

    @TempDir
    private Path directory;

    @Test
    void anAuthorityCountsOnlyWhileItIsValid() throws Exception {
        X509v3CertificateBuilder old = builder(AUTHORITY, AUTHORITY, authority, Duration.ofDays(-1))
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        CertifiedKey expired = signed(old, authority, authority);
        CertifiedKey other = CertifiedKey.selfSigned("other", List.of());
        CertifiedKey ofOther = other.issue("node", List.of(HOST));

        shake(ofOther, ofOther, HOST, expired, other);
        shake(node, node, HOST, expired, authority);
        assertThatThrownBy(() -> shake(node, ofOther, HOST, expired, other)).hasMessageContaining("has expired");
        assertThatThrownBy(() -> shake(ofOther, node, HOST, expired, other)).hasMessageContaining("has expired");
        assertThatThrownBy(() -> shake(node, node, HOST, expired)).hasMessageContaining("has expired");
    }

    @Test
    void theLastCommonNameCountsAlsoBesideAnotherAttribute() throws Exception {
        for (String subject :
                List.of("CN=app+OU=shop,CN=root", "C=DE+CN=app,CN=root", "CN=app+2.5.4.5=#130131,CN=root")) {
            assertThat(CertificateNames.commonName(
                            signed(forHost(AUTHORITY, subject), node, authority).certificate()))
                    .isEqualTo("app");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aSessionIsNotResumedAfterItsCertificateHasExpired(String protocol) throws Exception {
        CertifiedKey brief = authority.issue("app", List.of(HOST), Instant.now().plusSeconds(5));
        try (PortTls calling = port(brief, authority);
                PortTls called = port(node, authority)) {
            // Loads the classes, and begins the session.
            boolean wasServed = isServed(calling, called, protocol);
            assumeTrue(
                    wasServed
                            || Instant.now()
                                    .isBefore(brief.certificate().getNotAfter().toInstant()),
                    "the machine is too busy");
            assertThat(wasServed).isTrue();
            Eventually.eventually(
                    "it has expired",
                    () -> Instant.now()
                            .isAfter(brief.certificate().getNotAfter().toInstant()));

            assertThat(isServed(calling, called, protocol)).isFalse();
        }
    }

    private static boolean isServed(PortTls calling, PortTls called, String protocol) throws Exception {
        CompletableFuture<Boolean> served = new CompletableFuture<>();
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            Channel port = new ServerBootstrap()
                    .group(loop)
                    .channel(NioServerSocketChannel.class)
                    .childHandler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            channel.pipeline()
                                    .addLast(called.accepted(channel), new SimpleChannelInboundHandler<ByteBuf>() {
                                        @Override
                                        protected void channelRead0(ChannelHandlerContext context, ByteBuf request) {
                                            context.writeAndFlush(request.retain());
                                        }

                                        @Override
                                        public void exceptionCaught(ChannelHandlerContext context, Throwable refused) {
                                            context.close();
                                        }
                                    });
                        }
                    })
                    .bind(InetAddress.getLoopbackAddress(), 0)
                    .sync()
                    .channel();
            Channel caller = new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .handler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            SslHandler tls =
                                    calling.connecting(channel, InetSocketAddress.createUnresolved(HOST, 2380));
                            tls.engine().setEnabledProtocols(new String[] {protocol});
                            channel.pipeline().addLast(tls, new SimpleChannelInboundHandler<ByteBuf>() {
                                @Override
                                protected void channelRead0(ChannelHandlerContext context, ByteBuf answer) {
                                    served.complete(true);
                                }

                                @Override
                                public void exceptionCaught(ChannelHandlerContext context, Throwable refused) {
                                    context.close();
                                }
                            });
                        }
                    })
                    .connect(port.localAddress())
                    .sync()
                    .channel();
            caller.closeFuture().addListener(_ -> served.complete(false));
            caller.writeAndFlush(Unpooled.wrappedBuffer(new byte[1]));
            return served.get(1, TimeUnit.MINUTES);
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void aMemberConnectsWithItsOtherCertificate() throws IOException {
        CertifiedKey client = authority.issue("client", List.of(HOST));
        Path own = node.write(directory.resolve("serving"));
        Path other = client.write(directory.resolve("connecting"));
        TlsOptions usual = TlsOptions.mutual(own, own, authority.writeCertificate(directory.resolve("ca")));
        TlsOptions options = new TlsOptions(
                own, own, usual.trust(), usual.protocols(), List.of(), new TlsOptions.KeyFiles(other, other));

        try (PortTls member = new PortTls("peer", options, directory, List.of())) {
            assertThat(presentedBy(member, member, HOST)).containsExactly(client.certificate());
        }
    }

    @Test
    void onlyTheExtendedKeyUsageCounts() throws Exception {
        CertifiedKey enciphers = signed(
                forHost(AUTHORITY, "CN=node")
                        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyEncipherment)),
                node,
                authority);
        CertifiedKey serves = signed(
                forHost(AUTHORITY, "CN=node")
                        .addExtension(
                                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth)),
                node,
                authority);

        shake(enciphers, enciphers, HOST, authority);
        shake(node, serves, HOST, authority);
        assertThatThrownBy(() -> shake(serves, node, HOST, authority)).hasMessageContaining("Extended key usage");
    }

    @Test
    void aSelfSignedCertificateIsTrustedAsItselfAlsoWithoutNames() throws Exception {
        CertifiedKey named = signed(forHost("CN=node", "CN=node"), node, node);
        CertifiedKey nameless = withoutNames(named);
        CertifiedKey another = withoutNames(node);

        shake(named, named, HOST, named);
        shake(nameless, nameless, HOST, nameless, another);
        assertThat(CertificateNames.commonName(nameless.certificate())).isEmpty();
        assertThatThrownBy(() -> shake(another, nameless, HOST, nameless)).isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> shake(nameless, nameless, "other.example", nameless))
                .isInstanceOf(SSLException.class);
    }

    /** Go never takes it for one. */
    @Test
    void theCommonNameIsAHostOnlyWithoutOtherHostsAndWithinTheAuthoritysNames() throws Exception {
        CertifiedKey old = authority.issue(HOST, List.of());
        GeneralSubtree[] elsewhere = {new GeneralSubtree(new GeneralName(GeneralName.dNSName, "other.example"))};
        CertifiedKey bounded = signed(
                builder(AUTHORITY, AUTHORITY, authority, Duration.ofDays(1))
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                        .addExtension(Extension.nameConstraints, true, new NameConstraints(elsewhere, null)),
                authority,
                authority);

        shake(old, old, HOST, authority);
        shake(old, authority.issue("node", List.of("127.0.0.1")), "127.0.0.1", bounded);
        assertThatThrownBy(() -> shake(old, authority.issue(HOST, List.of("other.example")), HOST, authority))
                .isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> shake(old, old, HOST, bounded)).hasMessageContaining("forbid the name '" + HOST);
    }

    @Test
    void anAuthorityOfClientsVouchesForNoServer() throws Exception {
        CertifiedKey ofClients = signed(
                builder(AUTHORITY, AUTHORITY, authority, Duration.ofDays(1))
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                        .addExtension(
                                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth)),
                authority,
                authority);

        assertThatThrownBy(() -> shake(node, node, HOST, ofClients)).hasMessageContaining("lacks serverAuth");
    }

    /** gRPC leaves the port on such a name. */
    @ParameterizedTest
    @ValueSource(strings = {"stack_etcd", "STACK_etcd:2379", "etcd_1.stack"})
    void aNameMayHaveAnUnderscore(String host) throws Exception {
        List<String> names = List.of("stack_etcd", "*.stack");
        CertifiedKey stranger = CertifiedKey.selfSigned("node", names);

        shake(node, authority.issue("node", names), host, authority);
        assertThatThrownBy(() -> shake(node, node, host, authority)).hasMessageContaining("not for");
        assertThatThrownBy(() -> shake(node, stranger, host, authority)).isInstanceOf(SSLException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {HOST, HOST + ".", "*.example", "*.example."})
    void aNameMayBeAbsoluteInTheUrlAndInTheCertificate(String name) throws Exception {
        GeneralNames names = new GeneralNames(new GeneralName(GeneralName.dNSName, name));
        CertifiedKey named = signed(
                builder(AUTHORITY, "CN=node", node, Duration.ofDays(1))
                        .addExtension(Extension.subjectAlternativeName, false, names),
                node,
                authority);

        for (String host : List.of(HOST, HOST + ".")) {
            shake(node, named, host, authority);
            assertThat(CertificateNames.isValidFor(named.certificate(), host)).isTrue();
        }
        for (String other : List.of("node.other.", "a.node.example.", "example.")) {
            assertThatThrownBy(() -> shake(node, named, other, authority)).isInstanceOf(SSLException.class);
            assertThat(CertificateNames.isValidFor(named.certificate(), other)).isFalse();
        }
    }

    private X509v3CertificateBuilder forHost(String issuer, String subject) throws IOException {
        return builder(issuer, subject, node, Duration.ofDays(1))
                .addExtension(
                        Extension.subjectAlternativeName,
                        true,
                        new GeneralNames(new GeneralName(GeneralName.dNSName, HOST)));
    }

    private static X509v3CertificateBuilder builder(String issuer, String subject, CertifiedKey key, Duration left) {
        return new JcaX509v3CertificateBuilder(
                new X500Principal(issuer),
                BigInteger.ONE,
                Date.from(Instant.EPOCH),
                Date.from(Instant.now().plus(left)),
                new X500Principal(subject),
                key.certificate().getPublicKey());
    }

    private static CertifiedKey signed(X509v3CertificateBuilder builder, CertifiedKey key, CertifiedKey by)
            throws Exception {
        byte[] der = builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(by.key()))
                .getEncoded();
        return read(key, der);
    }

    /** Bouncy Castle signs no such certificate, but nobody checks the signature of one that is trusted as itself. */
    private static CertifiedKey withoutNames(CertifiedKey named) throws Exception {
        ASN1Encodable[] parts =
                ASN1Sequence.getInstance(named.certificate().getEncoded()).toArray();
        ASN1Encodable[] fields = ASN1Sequence.getInstance(parts[0]).toArray();
        fields[ISSUER_FIELD] = new DERSequence();
        fields[SUBJECT_FIELD] = new DERSequence();
        parts[0] = new DERSequence(fields);
        return read(named, new DERSequence(parts).getEncoded());
    }

    private static CertifiedKey read(CertifiedKey key, byte[] der) throws Exception {
        String block =
                "-----BEGIN CERTIFICATE-----" + Base64.getEncoder().encodeToString(der) + "-----END CERTIFICATE-----";
        return new CertifiedKey(key.key(), Pem.certificates(block).get(0));
    }

    private PortTls port(CertifiedKey own, CertifiedKey... trusted) throws IOException {
        Path authorities = directory.resolve("authorities");
        StringBuilder bundle = new StringBuilder();
        for (CertifiedKey one : trusted) {
            bundle.append(Files.readString(one.writeCertificate(authorities)));
        }
        Files.writeString(authorities, bundle);
        Path file = own.write(directory.resolve("own"));
        return new PortTls("peer", TlsOptions.mutual(file, file, authorities), directory, List.of());
    }

    private void shake(CertifiedKey client, CertifiedKey server, String host, CertifiedKey... trusted)
            throws IOException {
        try (PortTls calling = port(client, trusted);
                PortTls called = port(server, trusted)) {
            assertThat(presentedBy(calling, called, host)).containsExactly(client.certificate());
        }
    }

    private static Certificate[] presentedBy(PortTls calling, PortTls called, String host) throws SSLException {
        EmbeddedChannel channel = new EmbeddedChannel();
        SSLEngine caller = calling.connecting(channel, InetSocketAddress.createUnresolved(host, 2380))
                .engine();
        SSLEngine callee = called.accepted(channel).engine();
        ByteBuffer there = ByteBuffer.allocate(1 << 16);
        ByteBuffer back = ByteBuffer.allocate(1 << 16);
        for (int i = 0; i < FLIGHTS_MAX; i++) {
            send(caller, there, callee);
            send(callee, back, caller);
        }
        return callee.getSession().getPeerCertificates();
    }

    private static void send(SSLEngine from, ByteBuffer wire, SSLEngine to) throws SSLException {
        from.wrap(ByteBuffer.allocate(0), wire);
        to.unwrap(wire.flip(), ByteBuffer.allocate(wire.capacity()));
        wire.compact();
        for (Runnable task = to.getDelegatedTask(); task != null; task = to.getDelegatedTask()) {
            task.run();
        }
    }
}
