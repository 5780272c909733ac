package io.mandate.spring.boot.internal.advice;

import java.lang.reflect.Method;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.Expression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/** Parses the SpEL expression in {@code WithLock.key}, and encodes its value as the last segment of the lock's name. */
final class LockKeys {
    /** The maximum length of an encoded key: half of the 256 bytes that a lock's name may have. */
    private static final int CHARS_MAX = 128;

    /** A key of the maximum length, for validating a lock's name at startup. */
    static final String LONGEST = "k".repeat(CHARS_MAX);

    static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();

    private LockKeys() {}

    /**
     * Parses a key expression, and rejects unknown variables. SpEL would evaluate them to null, so a typo would make
     * unrelated calls share one lock.
     *
     * @throws IllegalArgumentException if it names an argument that the method does not have
     */
    static Expression parse(String key, Method method) {
        List<String> known = new ArrayList<>();
        Stream.ofNullable(NAMES.getParameterNames(method)).flatMap(Stream::of).forEach(name -> known.add("#" + name));
        IntStream.range(0, method.getParameterCount()).forEach(i -> known.add("#p" + i));
        SpelExpression expression = new SpelExpressionParser().parseRaw(key);
        boolean lacksSign = known.contains("#" + key.strip().split("\\.", -1)[0]);
        if (lacksSign
                || variables(expression.getAST())
                        .anyMatch(name -> !known.contains(name.replaceFirst("^#a(?=\\d+$)", "#p"))
                                && !name.matches("#root|#this"))) {
            throw new IllegalArgumentException("the key '" + key + "' uses a name other than the arguments " + known
                    + "; to use parameter names, compile with -parameters");
        }
        return expression;
    }

    private static Stream<String> variables(SpelNode node) {
        return node instanceof VariableReference
                ? Stream.of(node.toStringAST())
                : IntStream.range(0, node.getChildCount())
                        .mapToObj(node::getChild)
                        .flatMap(LockKeys::variables);
    }

    /**
     * Encodes a value, so that different values stay different. A long value is replaced by its hash.
     *
     * @throws IllegalArgumentException if it is null or empty, or its text differs from process to process
     */
    static String of(@Nullable Object value) {
        String text = value == null ? "" : value.toString();
        if (value == null
                || text.isEmpty()
                || text.equals(value.getClass().getName() + "@" + Integer.toHexString(value.hashCode()))) {
            throw new IllegalArgumentException("its value '" + text + "' is null or empty, or has no toString() of its"
                    + " own; use a key whose text is the same in every process, such as an id");
        }
        String encoded = URLEncoder.encode(text, StandardCharsets.UTF_8);
        return encoded.length() <= CHARS_MAX ? encoded : "#" + HexFormat.of().formatHex(sha256(text));
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError("every JVM has SHA-256", impossible);
        }
    }
}
