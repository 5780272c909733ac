package io.mandate.store.azure;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs requests with a key of the account, as "Authorize with Shared Key" in the reference of Azure Storage describes.
 * Thread-safe.
 */
final class SharedKey implements UnaryOperator<BlobRequest> {
    private static final String ALGORITHM = "HmacSHA256";

    /**
     * The standard headers whose values are signed. In the string to sign they appear in this order, between the
     * content length and the {@code x-ms-} headers.
     */
    private static final List<String> SIGNED_HEADERS = List.of(
            "Content-MD5",
            "Content-Type",
            "Date",
            "If-Modified-Since",
            "If-Match",
            "If-None-Match",
            "If-Unmodified-Since",
            "Range");

    private final String account;
    private final SecretKeySpec key;

    SharedKey(String account, byte[] key) {
        this.account = account;
        this.key = new SecretKeySpec(key, ALGORITHM);
    }

    @Override
    public BlobRequest apply(BlobRequest request) {
        return request.withHeader("Authorization", "SharedKey " + account + ":" + sign(text(request)));
    }

    private String text(BlobRequest request) {
        int bytes = request.bodyBytes();
        // The two empty lines are the encoding and the language of the body.
        String first = request.method() + "\n\n\n" + (bytes == 0 ? "" : bytes) + "\n";
        String standard = SIGNED_HEADERS.stream()
                .map(name -> request.headers().getOrDefault(name, "") + "\n")
                .collect(Collectors.joining());
        String own = request.headers().entrySet().stream()
                .filter(header -> header.getKey().startsWith("x-ms-"))
                .map(header -> header.getKey() + ":" + header.getValue() + "\n")
                .collect(Collectors.joining());
        return first + standard + own + "/" + account + request.uri().getRawPath() + parameters(request);
    }

    private static String parameters(BlobRequest request) {
        return Stream.ofNullable(request.uri().getRawQuery())
                .flatMap(query -> Stream.of(query.split("&", -1)))
                .map(parameter -> "\n" + URLDecoder.decode(parameter.replaceFirst("=", ":"), StandardCharsets.UTF_8))
                .sorted()
                .collect(Collectors.joining());
    }

    private String sign(String text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JVM has " + ALGORITHM, impossible);
        }
    }
}
