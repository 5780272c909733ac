package io.mandate.server.http.pages;

import io.mandate.console.page.ConsoleFiles;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes the response to one request, whole or in chunks. Runs on the connection's loop. */
public final class HttpExchange {
    /** RFC 9110 §5.6.7: two digits for the day, unlike Java's RFC 1123 formatter. */
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private static final String ANY_ORIGIN = "*";

    /** Hosts that no foreign name server can point at this node (DNS rebinding). */
    private static final Pattern LITERAL_HOST = Pattern.compile("(localhost|[\\d.]+|\\[[\\p{XDigit}:.]+])(:\\d+)?");

    private final Channel channel;
    private final @Nullable String origin;
    private final Set<String> origins;
    private final boolean fromOtherPage;
    private final boolean knowsChunks;
    private final Runnable next;
    private boolean keepAlive;
    private boolean streaming;

    /**
     * Begins the exchange for a request.
     *
     * @param origins the origins whose web pages may call the node (CORS), or "*" for all
     * @param next runs when the response has been written, if the connection stays open: a client that does not read
     *     holds at most one response
     */
    public HttpExchange(Channel channel, HttpRequest request, Set<String> origins, Runnable next) {
        this.channel = channel;
        this.origin = request.headers().get(HttpHeaderNames.ORIGIN);
        this.origins = origins;
        this.fromOtherPage = origin != null && !isOwn(origin, request.headers().get(HttpHeaderNames.HOST, ""));
        this.keepAlive =
                HttpUtil.isKeepAlive(request) && request.decoderResult().isSuccess();
        this.knowsChunks = request.protocolVersion().compareTo(HttpVersion.HTTP_1_1) >= 0;
        this.next = next;
    }

    private boolean isOwn(String pageOrigin, String host) {
        return channel.pipeline().get(SslHandler.class) != null
                ? pageOrigin.equals("https://" + host)
                : pageOrigin.equals("http://" + host)
                        && LITERAL_HOST.matcher(host).matches();
    }

    /** Whether a page other than this node's console has sent the request. */
    public boolean isFromOtherPage() {
        return fromOtherPage;
    }

    public Channel channel() {
        return channel;
    }

    /** Whether the request comes from a web page whose origin is not allowed to call this node. */
    public boolean isFromForeignOrigin() {
        return fromOtherPage && !origins.contains(ANY_ORIGIN) && !origins.contains(origin);
    }

    public void send(Page.Response page) {
        send(head(page.status(), page.contentType()), bytes(page.body()));
    }

    public void sendJson(ByteBuf body) {
        send(head(200, "application/json"), body);
    }

    private void send(HttpResponse head, ByteBuf body) {
        HttpUtil.setContentLength(head, body.readableBytes());
        channel.write(head);
        end(new DefaultLastHttpContent(body));
    }

    /** Sends a part of a stream of JSON; the first part's status becomes the response's status. */
    public ChannelFuture sendChunk(int status, ByteBuf text) {
        if (!streaming) {
            streaming = true;
            // In HTTP/1.0, which proxies speak by default, a stream ends with its connection (RFC 9112 §6.1).
            keepAlive &= knowsChunks;
            HttpResponse head = head(status, "application/json");
            HttpUtil.setTransferEncodingChunked(head, knowsChunks);
            channel.write(head);
        }
        return channel.writeAndFlush(new DefaultHttpContent(text)).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    public void endChunks() {
        end(LastHttpContent.EMPTY_LAST_CONTENT);
    }

    private void end(LastHttpContent last) {
        channel.writeAndFlush(last).addListener(sent -> {
            if (keepAlive && sent.isSuccess()) {
                channel.eventLoop().execute(next);
            } else {
                channel.close();
            }
        });
    }

    public static ByteBuf bytes(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8));
    }

    private HttpResponse head(int status, String contentType) {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
        HttpHeaders headers = head.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, contentType)
                .set(HttpHeaderNames.DATE, DATE.format(Instant.now()))
                .set("x-content-type-options", "nosniff")
                .set(HttpHeaderNames.CONNECTION, keepAlive ? HttpHeaderValues.KEEP_ALIVE : HttpHeaderValues.CLOSE);
        if (contentType.startsWith("text/html")) {
            headers.set(HttpHeaderNames.CONTENT_SECURITY_POLICY, ConsoleFiles.POLICY);
        }
        String allowed = origins.contains(ANY_ORIGIN) ? ANY_ORIGIN : origin;
        if (allowed != null && !isFromForeignOrigin()) {
            headers.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, allowed)
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS, PUT, DELETE")
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization");
        }
        if (!origins.contains(ANY_ORIGIN)) {
            headers.set(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
        }
        if (head.status().equals(HttpResponseStatus.METHOD_NOT_ALLOWED)) {
            headers.set(HttpHeaderNames.ALLOW, "GET");
        }
        return head;
    }
}
