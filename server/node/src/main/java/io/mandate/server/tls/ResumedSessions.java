package io.mandate.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Closes a connection whose handshake has resumed the session of a certificate that has expired since. */
final class ResumedSessions {
    private ResumedSessions() {}

    /** Returns the handler, which then checks the other side's certificates at the end of its handshake. */
    static SslHandler checked(SslHandler tls, Channel channel, @Nullable X509TrustManager trust) {
        if (trust != null) {
            tls.handshakeFuture().addListener(handshake -> {
                if (handshake.isSuccess() && !isStillTrusted(tls.engine(), trust)) {
                    // A request may have arrived with the handshake.
                    channel.pipeline().addAfter(channel.pipeline().context(tls).name(), null, new Discard());
                    channel.close();
                }
            });
        }
        return tls;
    }

    /** An expired certificate that the chain does not need is no fault, so the trust manager decides. */
    private static boolean isStillTrusted(SSLEngine engine, X509TrustManager trust) {
        try {
            X509Certificate[] chain = Stream.of(engine.getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toArray(X509Certificate[]::new);
            Instant now = Instant.now();
            if (Stream.of(chain)
                    .noneMatch(each -> each.getNotAfter().toInstant().isBefore(now))) {
                return true;
            } else if (engine.getUseClientMode()) {
                trust.checkServerTrusted(chain, "UNKNOWN");
            } else {
                trust.checkClientTrusted(chain, "UNKNOWN");
            }
            return true;
        } catch (SSLPeerUnverifiedException | CertificateException refused) {
            engine.getSession().invalidate();
            return false;
        }
    }

    private static final class Discard extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf unread) {}
    }
}
