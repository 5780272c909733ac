package io.mandate.verify.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;

/** The generated classes of the etcd API, by their descriptors, from which their members follow. */
final class Messages {
    static final String ARTIFACT = "mandate-etcd-api";

    private Messages() {}

    static Offers of(Build build) throws ReflectiveOperationException {
        Offers offers = new Offers();
        constants(build, "getDescriptor", GenericDescriptor.class).forEach((name, descriptor) -> {
            if (descriptor instanceof Descriptor message) {
                offers.add(name, "message " + message.getFullName());
                message.getFields().forEach(field -> offers.add(name, describe(field)));
            } else if (descriptor instanceof EnumDescriptor constants) {
                constants.getValues().forEach(value -> offers.add(name, value.getName() + " = " + value.getNumber()));
            } else {
                offers.add(name, "file " + descriptor.getName());
            }
        });
        services(build).forEach((name, service) -> {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                offers.add(
                        name,
                        method.getFullMethodName() + "(" + messageOf(method.getRequestMarshaller()) + "): "
                                + messageOf(method.getResponseMarshaller()),
                        method.getType().name());
            }
        });
        return offers;
    }

    /** The services by the names of their classes. */
    static Map<String, ServiceDescriptor> services(Build build) throws ReflectiveOperationException {
        return constants(build, "getServiceDescriptor", ServiceDescriptor.class);
    }

    private static String messageOf(MethodDescriptor.Marshaller<?> marshaller) {
        return ((MethodDescriptor.ReflectableMarshaller<?>) marshaller)
                .getMessageClass()
                .getSimpleName();
    }

    private static String describe(FieldDescriptor field) {
        List<String> words = new ArrayList<>();
        if (field.isRepeated()) {
            words.add("repeated");
        }
        words.add(
                switch (field.getType()) {
                    case MESSAGE -> field.getMessageType().getFullName();
                    case ENUM -> field.getEnumType().getFullName();
                    default -> field.getType().name().toLowerCase(Locale.ROOT);
                });
        if (field.getContainingOneof() != null) {
            words.add("in " + field.getContainingOneof().getName());
        }
        return field.getName() + " = " + field.getNumber() + ": " + String.join(" ", words);
    }

    /** What a static method without parameters returns, for each class that has it. */
    private static <T> Map<String, T> constants(Build build, String getter, Class<T> result)
            throws ReflectiveOperationException {
        Map<String, T> constants = new TreeMap<>();
        for (ClassNode type : build.classesOf(ARTIFACT)) {
            boolean hasGetter = type.methods.stream()
                    .anyMatch(method -> method.name.equals(getter) && (method.access & Opcodes.ACC_STATIC) != 0);
            if (hasGetter && !type.name.endsWith("$Builder")) {
                String name = type.name.replace('/', '.');
                constants.put(
                        name, result.cast(Class.forName(name).getMethod(getter).invoke(null)));
            }
        }
        return constants;
    }
}
