package io.mandate.server.http.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.mandate.server.memory.LongAnswer;
import io.mandate.server.memory.LongMessage;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link LongAnswer}, a response too large to build in memory, for the JSON gateway, one buffer at a time.
 * Together the buffers hold the JSON that {@link GatewayJson} would print.
 *
 * @param isStream whether each message is a line of a stream
 */
record JsonPieces(ByteBuf text, boolean isStream) implements LongAnswer.Encoder {
    static final String LINE_START = "{\"result\":";
    static final String LINE_END = "}\n";

    @Override
    public void open(@Nullable LongMessage parent, int index, LongMessage message) {
        if (parent != null) {
            separate(parent, index);
        } else if (isStream) {
            write(LINE_START);
        }
        GatewayJson.print(message.head(), text);
        text.writerIndex(text.writerIndex() - 1); // the object stays open
    }

    @Override
    public void element(LongMessage parent, int index, Object element) {
        separate(parent, index);
        if (element instanceof Message message) {
            GatewayJson.print(message, text);
        } else {
            write('"' + Base64.getEncoder().encodeToString(((ByteString) element).toByteArray()) + '"');
        }
    }

    /**
     * Writes what precedes an element: a comma if needed, and the field's name before the first element. The name is
     * not written earlier, because a field without elements is omitted.
     */
    private void separate(LongMessage parent, int index) {
        if (index > 0 || hasFields(parent.head())) {
            write(",");
        }
        if (index == 0) {
            write('"' + parent.field().getName() + (parent.field().isRepeated() ? "\":[" : "\":"));
        }
    }

    @Override
    public void close(@Nullable LongMessage parent, LongMessage message) {
        boolean hasElements = !message.elements().isEmpty();
        if (hasElements && message.field().isRepeated()) {
            write("]");
        }
        if (hasFields(message.tail())) {
            int brace = text.writerIndex();
            GatewayJson.print(message.tail(), text);
            text.setByte(brace, hasElements || hasFields(message.head()) ? ',' : ' ');
        } else {
            write("}");
        }
        if (parent == null && isStream) {
            write(LINE_END);
        }
    }

    private static boolean hasFields(Message message) {
        return message.getSerializedSize() > 0;
    }

    private void write(String ascii) {
        text.writeCharSequence(ascii, StandardCharsets.US_ASCII);
    }
}
