package io.mandate.server.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.AbstractList;
import java.util.List;
import java.util.function.Function;

/**
 * A protobuf message that is never whole in memory: the elements of one of its fields are created when they are read.
 * An element is a {@link Message}, a {@link ByteString}, or another long message. Immutable.
 */
public final class LongMessage {
    private final Message head;
    private final FieldDescriptor field;
    private final List<?> elements;
    private final Message tail;
    private final long bytes;
    private final long leaves;

    private LongMessage(Message others, FieldDescriptor field, List<?> elements) {
        this.field = field;
        this.elements = elements;
        Message.Builder before = others.newBuilderForType();
        Message.Builder after = others.newBuilderForType();
        others.getAllFields()
                .forEach((other, value) ->
                        (other.getNumber() < field.getNumber() ? before : after).setField(other, value));
        this.head = before.build();
        this.tail = after.build();
        long allBytes = others.getSerializedSize();
        long allLeaves = 0;
        for (Object element : elements) {
            long elementBytes = bytesOf(element);
            allBytes += CodedOutputStream.computeTagSize(field.getNumber())
                    + CodedOutputStream.computeUInt64SizeNoTag(elementBytes)
                    + elementBytes;
            allLeaves += element instanceof LongMessage nested ? nested.leaves : 1;
        }
        this.bytes = allBytes;
        this.leaves = allLeaves;
    }

    /**
     * Creates a message, and reads all elements once to learn its size.
     *
     * @param others the message without the field
     * @param element translates an item, each time to the same element
     */
    public static <T> LongMessage of(Message others, int fieldNumber, List<T> items, Function<T, ?> element) {
        return new LongMessage(others, fieldOf(others, fieldNumber), new AbstractList<Object>() {
            @Override
            public Object get(int index) {
                return element.apply(items.get(index));
            }

            @Override
            public int size() {
                return items.size();
            }
        });
    }

    /** Creates a message of elements that exist. A field that is not repeated has one. */
    public static LongMessage of(Message others, int fieldNumber, List<?> elements) {
        return new LongMessage(others, fieldOf(others, fieldNumber), elements);
    }

    private static FieldDescriptor fieldOf(Message message, int number) {
        return message.getDescriptorForType().findFieldByNumber(number);
    }

    private static long bytesOf(Object element) {
        if (element instanceof LongMessage nested) {
            return nested.bytes;
        }
        return element instanceof Message message ? message.getSerializedSize() : ((ByteString) element).size();
    }

    /** The fields before the long one. */
    public Message head() {
        return head;
    }

    public FieldDescriptor field() {
        return field;
    }

    public List<?> elements() {
        return elements;
    }

    /** The fields after the long one. */
    public Message tail() {
        return tail;
    }

    /** The size in protobuf's encoding. */
    public long bytes() {
        return bytes;
    }

    /** The number of elements that are not long themselves, at any depth. */
    public long leaves() {
        return leaves;
    }

    /** Builds the whole message. It shares keys and values with the store. */
    public Message whole() {
        Message.Builder whole = head.toBuilder().mergeFrom(tail);
        for (Object element : elements) {
            Object value = element instanceof LongMessage nested ? nested.whole() : element;
            if (field.isRepeated()) {
                whole.addRepeatedField(field, value);
            } else {
                whole.setField(field, value);
            }
        }
        return whole.build();
    }
}
