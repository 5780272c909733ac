package io.mandate.server.http.gateway;

import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses the values of scalar fields, such as numbers and bytes, by protobuf's JSON mapping. Thread-safe. */
final class JsonScalars {
    /**
     * The numbers that are accepted. Their digits and exponent are limited, because BigDecimal could spend minutes
     * computing a longer number before it could be refused.
     */
    private static final Pattern NUMBER = Pattern.compile("[-+]?\\d{0,39}(\\.\\d{0,39})?([eE][-+]?\\d{1,2})?");

    /**
     * Base64 is decoded in chunks of this many digits, a multiple of four, so that a large value needs no further large
     * array.
     */
    private static final int DECODED_DIGITS = 40 << 10;

    private record Bounds(BigInteger min, BigInteger max) {
        static Bounds signed(int bits) {
            BigInteger half = BigInteger.ONE.shiftLeft(bits - 1);
            return new Bounds(half.negate(), half.subtract(BigInteger.ONE));
        }

        static Bounds unsigned(int bits) {
            return new Bounds(BigInteger.ZERO, BigInteger.ONE.shiftLeft(bits).subtract(BigInteger.ONE));
        }

        static Bounds of(FieldDescriptor field) {
            return switch (field.getType()) {
                case INT32, SINT32, SFIXED32, ENUM -> signed(Integer.SIZE);
                case INT64, SINT64, SFIXED64 -> signed(Long.SIZE);
                case UINT32, FIXED32 -> unsigned(Integer.SIZE);
                case UINT64, FIXED64 -> unsigned(Long.SIZE);
                default -> throw new AssertionError("no request has a field like " + field.getFullName());
            };
        }
    }

    private JsonScalars() {}

    /**
     * Whether a JSON token of this kind can be a value of the field. A string always can, because any value may be
     * quoted.
     */
    static boolean mayBe(FieldDescriptor field, JsonToken kind) {
        return kind == JsonToken.STRING
                || switch (field.getJavaType()) {
                    case BYTE_STRING, STRING -> false;
                    case BOOLEAN -> kind == JsonToken.BOOLEAN;
                    default -> kind == JsonToken.NUMBER;
                };
    }

    /** Describes the valid values of a field, to complete an error message after "must be". */
    static String expected(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case BYTE_STRING -> "a string in base64";
            case STRING -> "a string of Unicode characters";
            case BOOLEAN -> "true or false";
            case ENUM ->
                field.getEnumType().getValues().stream()
                        .map(EnumValueDescriptor::getName)
                        .collect(Collectors.joining(", ", "one of ", ""));
            default -> {
                Bounds bounds = Bounds.of(field);
                yield "a whole number from " + bounds.min + " to " + bounds.max;
            }
        };
    }

    /** The value as a message's builder takes it; empty if the text is not what is {@link #expected}. */
    static Optional<?> parse(FieldDescriptor field, String text) {
        return switch (field.getJavaType()) {
            case BYTE_STRING -> base64(text);
            // An escape can name half of a surrogate pair, which would be stored as a question mark.
            case STRING -> Optional.of(text).filter(StandardCharsets.UTF_8.newEncoder()::canEncode);
            case BOOLEAN ->
                text.equals("true") || text.equals("false") ? Optional.of(Boolean.valueOf(text)) : Optional.empty();
            case ENUM -> constant(field, text);
            case INT -> number(field, text).map(BigInteger::intValue);
            default -> number(field, text).map(BigInteger::longValue);
        };
    }

    /**
     * Decodes base64 in the standard or the URL-safe alphabet, with or without padding, and with line breaks as the
     * command {@code base64} prints them. The result is empty if the text is malformed.
     */
    private static Optional<ByteString> base64(String text) {
        int end = text.length();
        while (end > 0 && "=\r\n".indexOf(text.charAt(end - 1)) >= 0) {
            end--;
        }
        List<ByteString> pieces = new ArrayList<>();
        ByteBuffer digits = ByteBuffer.allocate(Math.min(end, DECODED_DIGITS));
        try {
            for (int i = 0; i < end; i++) {
                char digit = text.charAt(i);
                if (digit == '=' || digit > 'z') {
                    return Optional.empty();
                }
                if (digit != '\n' && digit != '\r') {
                    digits.put((byte) (digit == '-' ? '+' : digit == '_' ? '/' : digit));
                }
                if (!digits.hasRemaining() || i == end - 1) {
                    pieces.add(ByteString.copyFrom(Base64.getDecoder().decode(digits.flip())));
                    digits.clear();
                }
            }
            return Optional.of(ByteString.copyFrom(pieces));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /**
     * Parses an enum constant by its name or number. An unknown number is passed on to the service, as in gRPC. An
     * unknown name gives an empty result, because ignoring it would silently select the default.
     */
    private static Optional<EnumValueDescriptor> constant(FieldDescriptor field, String text) {
        EnumDescriptor type = field.getEnumType();
        return Optional.ofNullable(type.findValueByName(text))
                .or(() -> number(field, text).map(known -> type.findValueByNumberCreatingIfUnknown(known.intValue())));
    }

    private static Optional<BigInteger> number(FieldDescriptor field, String text) {
        if (!NUMBER.matcher(text).matches()) {
            return Optional.empty();
        }
        Bounds bounds = Bounds.of(field);
        try {
            return Optional.of(new BigDecimal(text).toBigIntegerExact())
                    .filter(number -> number.compareTo(bounds.min) >= 0 && number.compareTo(bounds.max) <= 0);
        } catch (NumberFormatException | ArithmeticException notWhole) {
            return Optional.empty();
        }
    }
}
