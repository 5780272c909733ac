package io.mandate.server.http.gateway;

import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.server.http.call.RequestParser;
import io.mandate.server.http.pages.Page;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Messages and errors in the JSON of etcd's gateway: the fields' original names, bytes in base64, 64-bit numbers as
 * strings. Thread-safe.
 */
public final class GatewayJson {
    /** The most request messages in the body of one streaming call. */
    private static final int MESSAGES_MAX = 10_000;

    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private GatewayJson() {}

    /** An upper bound of the number of fields in a body, computed without parsing it. */
    static int fields(ByteBuf body) {
        int[] fields = {0};
        body.forEachByte(c -> {
            fields[0] += c == ',' || c == '{' || c == '[' || c == ';' ? 1 : 0;
            return true;
        });
        return fields[0];
    }

    /** Reads the objects that follow each other in a body, which may have none. Throws the refusal. */
    static List<Message> parse(ByteBuf body, Message prototype, int messageBytesMax) {
        int fieldsMax = messageBytesMax / RequestParser.MESSAGE_BYTES_PER_FIELD;
        if (fields(body) > fieldsMax) {
            throw RequestParser.tooManyFields(fieldsMax).asRuntimeException();
        }
        List<Message> messages = new ArrayList<>();
        JsonRequests requests = new JsonRequests(body, prototype);
        for (Message message = requests.next(); message != null; message = requests.next()) {
            if (message.getSerializedSize() > messageBytesMax) {
                throw tooLarge("grpc: received message larger than max (" + message.getSerializedSize() + " vs. "
                        + messageBytesMax + ")");
            }
            if (messages.size() == MESSAGES_MAX) {
                throw tooLarge("mandate: more than " + MESSAGES_MAX + " messages in one body: send several requests");
            }
            messages.add(message);
        }
        return messages;
    }

    private static StatusRuntimeException tooLarge(String text) {
        return Status.RESOURCE_EXHAUSTED.withDescription(text).asRuntimeException();
    }

    /** Appends a message to a buffer; as a string it would be on the heap several times. */
    static void print(Message message, ByteBuf text) {
        try {
            PRINTER.appendTo(message, new Appendable() {
                @Override
                public Appendable append(CharSequence part) {
                    ByteBufUtil.reserveAndWriteUtf8(text, part, ByteBufUtil.utf8Bytes(part));
                    return this;
                }

                @Override
                public Appendable append(CharSequence whole, int start, int end) {
                    return append(whole.subSequence(start, end));
                }

                @Override
                public Appendable append(char part) {
                    return append(String.valueOf(part));
                }
            });
        } catch (IOException impossible) {
            throw new AssertionError("etcd's messages have no field of the type Any", impossible);
        }
    }

    /**
     * The response for a failed call. It has the error's text in two fields, because clients of etcd 3.5 read "error",
     * and those of 3.6 read "message".
     */
    public static Page.Response error(Status status) {
        JsonObject error = codeAndMessage(status);
        error.add("error", error.get("message"));
        return Page.Response.json(httpStatus(status), error);
    }

    /** The last line of a stream that fails. */
    static String errorLine(Status status) {
        JsonObject error = codeAndMessage(status);
        error.add("grpc_code", error.get("code"));
        error.addProperty("http_code", httpStatus(status));
        return "{\"error\":" + error + "}\n";
    }

    private static JsonObject codeAndMessage(Status status) {
        JsonObject error = new JsonObject();
        error.addProperty("code", status.getCode().value());
        error.addProperty("message", Objects.requireNonNullElse(status.getDescription(), ""));
        return error;
    }

    static int httpStatus(Status status) {
        return switch (status.getCode()) {
            case OK -> 200;
            case INVALID_ARGUMENT, OUT_OF_RANGE, FAILED_PRECONDITION -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ABORTED, ALREADY_EXISTS -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            case CANCELLED -> 499;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
        };
    }
}
