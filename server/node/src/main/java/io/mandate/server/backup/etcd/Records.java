package io.mandate.server.backup.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.MalformedDataException;
import java.util.Set;

/**
 * Decodes the protobuf messages in an etcd snapshot. It refuses a message with unknown fields, because the import would
 * silently drop them.
 */
final class Records {
    private Records() {}

    /** @param name of the record, for messages */
    static <M extends Message> M parse(Parser<M> parser, Bytes record, String name) {
        try {
            return known(parser.parseFrom(record.sharedArray()), name);
        } catch (InvalidProtocolBufferException damaged) {
            throw new MalformedDataException(name + " cannot be decoded");
        }
    }

    static <M extends Message> M known(M message, String name) {
        Set<Integer> unknown = message.getUnknownFields().asMap().keySet();
        if (!unknown.isEmpty()) {
            throw new UnknownContentException("the fields " + unknown + " of " + name);
        }
        return message;
    }

    static Bytes bytes(ByteString field) {
        return Bytes.owning(field.toByteArray());
    }
}
