package io.mandate.verify.api;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.signature.SignatureReader;
import org.objectweb.asm.signature.SignatureVisitor;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.util.TraceSignatureVisitor;

/** Writes the declarations of a class file nearly as Java does, with generics. */
final class Signatures {
    /** Packages whose classes every reader knows by their simple names, which are unique among them. */
    private static final Pattern WELL_KNOWN =
            Pattern.compile("\\bjava\\.(lang|time|util|util\\.concurrent|util\\.function)\\.(?=[A-Z])");

    /** The kind of a type implies these, and some of them depend on the version of the JDK. */
    private static final Set<String> IMPLIED = Set.of(
            "java/lang/Object",
            "java/lang/Record",
            "java/lang/Enum",
            "java/lang/constant/Constable",
            "java/lang/annotation/Annotation");

    private Signatures() {}

    static String of(FieldNode field) {
        return staticOrNot(field.access) + field.name + ": "
                + type(Objects.requireNonNullElse(field.signature, field.desc));
    }

    static String of(MethodNode method, List<String> checkedExceptions) {
        TraceSignatureVisitor text = new TraceSignatureVisitor(0);
        new SignatureReader(Objects.requireNonNullElse(method.signature, method.desc)).accept(text);
        // The visitor leaves out Object where it is the result.
        String result = text.getReturnType().replaceFirst("^(?=\\[|$)", "Object");
        String thrown = checkedExceptions.stream()
                .map(name -> name.replace('/', '.'))
                .sorted()
                .collect(Collectors.joining(", "));
        return shortened(staticOrNot(method.access)
                + (method.name.equals("<init>") ? "new" : method.name)
                + text.getDeclaration()
                + (result.equals("void") ? "" : ": " + result)
                + (thrown.isEmpty() ? "" : " throws " + thrown));
    }

    static String erased(MethodNode method) {
        return shortened(Stream.of(Type.getArgumentTypes(method.desc))
                .map(Type::getClassName)
                .collect(Collectors.joining(", ", method.name + "(", ")")));
    }

    /** @param signature of a type, or its descriptor */
    static String type(String signature) {
        // As a parameter, because the visitor leaves out Object elsewhere.
        TraceSignatureVisitor text = new TraceSignatureVisitor(0);
        new SignatureReader("(" + signature + ")V").accept(text);
        String parameter = text.getDeclaration();
        return shortened(parameter.substring(1, parameter.length() - 1));
    }

    static String typeParameters(ClassNode type) {
        int end = type.signature == null ? 0 : endOfTypeParameters(type.signature);
        if (end == 0) {
            return "";
        }
        TraceSignatureVisitor text = new TraceSignatureVisitor(0);
        new SignatureReader(type.signature.substring(0, end) + "Ljava/lang/Object;").accept(text);
        return shortened(text.getDeclaration());
    }

    /** The direct supertypes with their type arguments, by their names with slashes. */
    static Map<String, String> supertypes(ClassNode type) {
        List<String> names = Stream.concat(Stream.ofNullable(type.superName), type.interfaces.stream())
                .toList();
        String signatures = type.signature == null
                ? names.stream().map(name -> "L" + name + ";").collect(Collectors.joining())
                : type.signature.substring(endOfTypeParameters(type.signature));
        Map<String, String> supertypes = new LinkedHashMap<>();
        int start = 0;
        for (String name : names) {
            int end = endAtDepthZero(signatures, start, ';');
            supertypes.put(name, type(signatures.substring(start, end)));
            start = end;
        }
        supertypes.keySet().removeAll(IMPLIED);
        return supertypes;
    }

    private static int endOfTypeParameters(String signature) {
        return signature.startsWith("<") ? endAtDepthZero(signature, 0, '>') : 0;
    }

    /** The index after the first such character that is not within angle brackets. */
    private static int endAtDepthZero(String signature, int start, char last) {
        int depth = 0;
        int index = start;
        char next;
        do {
            next = signature.charAt(index++);
            depth += next == '<' ? 1 : next == '>' ? -1 : 0;
        } while (depth > 0 || next != last);
        return index;
    }

    static List<String> namesIn(FieldNode field) {
        return namesIn("()" + Objects.requireNonNullElse(field.signature, field.desc));
    }

    static List<String> namesIn(MethodNode method) {
        List<String> names = namesIn(Objects.requireNonNullElse(method.signature, method.desc));
        names.addAll(method.exceptions);
        return names;
    }

    private static List<String> namesIn(String methodSignature) {
        List<String> names = new ArrayList<>();
        new SignatureReader(methodSignature).accept(new SignatureVisitor(Opcodes.ASM9) {
            @Override
            public void visitClassType(String name) {
                names.add(name);
            }
        });
        return names;
    }

    /** One text for each value of an annotation, such as "Target METHOD", so that a value may be added. */
    static List<String> settings(AnnotationNode annotation) {
        String name = annotation.desc.substring(annotation.desc.lastIndexOf('/') + 1, annotation.desc.length() - 1);
        List<String> settings = new ArrayList<>();
        List<Object> values = Modules.all(annotation.values);
        for (int i = 1; i < values.size(); i += 2) {
            List<?> several = values.get(i) instanceof List<?> list ? list : List.of(values.get(i));
            several.forEach(one -> settings.add(name + " " + value(one)));
        }
        return settings.isEmpty() ? List.of(name) : settings;
    }

    /** The value of an annotation's element. ASM has a constant of an enum as its descriptor and its name. */
    static String value(Object value) {
        if (value instanceof String[] constant) {
            return constant[1];
        }
        if (value instanceof List<?> list) {
            return list.stream().map(Signatures::value).toList().toString();
        }
        if (value instanceof AnnotationNode nested) {
            return settings(nested).toString();
        }
        return value instanceof String text ? '"' + text + '"' : value.toString();
    }

    private static String staticOrNot(int access) {
        return (access & Opcodes.ACC_STATIC) == 0 ? "" : "static ";
    }

    private static String shortened(String text) {
        return WELL_KNOWN.matcher(text).replaceAll("").replace("io.mandate.", "");
    }
}
