package io.mandate.verify.api;

import static org.objectweb.asm.Opcodes.ACC_ABSTRACT;
import static org.objectweb.asm.Opcodes.ACC_ANNOTATION;
import static org.objectweb.asm.Opcodes.ACC_BRIDGE;
import static org.objectweb.asm.Opcodes.ACC_ENUM;
import static org.objectweb.asm.Opcodes.ACC_FINAL;
import static org.objectweb.asm.Opcodes.ACC_INTERFACE;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_PROTECTED;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.ACC_VARARGS;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * The public types and their members. A type is described with all that it inherits from Mandate's classes, so a member
 * may move to a supertype.
 */
final class JavaApi {
    private static final int VISIBLE = ACC_PUBLIC | ACC_PROTECTED;
    private static final String CONSTRUCTOR = "<init>";

    /** Every class has these, whether it overrides them or not. */
    private static final Set<String> OF_OBJECT = Set.of("toString()", "hashCode()", "equals(Ljava/lang/Object;)");

    private final Build build;
    private final Set<String> publicTypes = new HashSet<>();
    private final Offers offers = new Offers();

    private JavaApi(Build build) {
        this.build = build;
    }

    static Offers of(Build build) {
        JavaApi api = new JavaApi(build);
        for (Build.Artifact artifact : build.artifacts()) {
            if (!artifact.id().equals(Messages.ARTIFACT)) {
                artifact.classes().stream()
                        .filter(type -> Modules.isInPublicPackage(artifact, type) && api.isVisible(type))
                        .forEach(type -> api.publicTypes.add(type.name));
            }
        }
        api.addWhatTheNodeReaches();
        api.publicTypes.forEach(name -> api.describe(build.own(name).orElseThrow()));
        return api.offers;
    }

    /** The node has no module descriptor. A program that embeds it needs each type that its signatures name. */
    private void addWhatTheNodeReaches() {
        Deque<ClassNode> open = new ArrayDeque<>(build.classesOf("mandate-server"));
        open.removeIf(type -> !publicTypes.contains(type.name));
        Consumer<String> reach = name -> build.own(name)
                .filter(type -> !name.startsWith("io/mandate/etcdapi/") && isVisible(type) && publicTypes.add(name))
                .ifPresent(open::add);
        while (!open.isEmpty()) {
            ClassNode type = open.remove();
            supertypes(type).forEach(reach);
            Modules.all(type.permittedSubclasses).forEach(reach);
            fields(type).forEach(field -> Signatures.namesIn(field).forEach(reach));
            methods(type).stream()
                    .filter(JavaApi::isOffered)
                    .forEach(method -> Signatures.namesIn(method).forEach(reach));
        }
    }

    private void describe(ClassNode type) {
        String name = type.name.replace('/', '.');
        boolean extendable = isExtendable(type);
        offers.add(name, kind(type) + Signatures.typeParameters(type), traits(type, extendable));
        for (ClassNode below : hierarchy(type)) {
            Signatures.supertypes(below).forEach((supertype, text) -> {
                if (publicTypes.contains(supertype) || build.own(supertype).isEmpty()) {
                    offers.add(name, "is a " + text);
                }
            });
        }
        fields(type).forEach(field -> offers.add(name, Signatures.of(field), traits(field)));
        for (MethodNode method : methods(type)) {
            if (isOffered(method) && (extendable || has(method.access, ACC_PUBLIC))) {
                List<String> checked =
                        method.exceptions.stream().filter(this::isChecked).toList();
                offers.add(name, Signatures.of(method, checked), traits(method, extendable));
            }
        }
        if (extendable) {
            addDemands(name, type);
        }
    }

    private void addDemands(String name, ClassNode type) {
        boolean isAnnotation = has(type.access, ACC_ANNOTATION);
        for (MethodNode method : isAnnotation ? type.methods : inherited(type, hierarchy(type))) {
            if (has(method.access, ACC_ABSTRACT) && method.annotationDefault == null) {
                offers.demand(name, (isAnnotation ? "set " : "implement ") + Signatures.erased(method));
            }
        }
        if (has(type.access, ACC_ABSTRACT)) {
            supertypes(type).stream()
                    .filter(supertype -> build.find(supertype).isEmpty())
                    .forEach(foreign -> offers.demand(name, "implement " + foreign.replace('/', '.')));
        }
    }

    private static String kind(ClassNode type) {
        if (has(type.access, ACC_INTERFACE)) {
            return has(type.access, ACC_ANNOTATION) ? "annotation" : "interface";
        }
        return has(type.access, ACC_ENUM) ? "enum" : "java/lang/Record".equals(type.superName) ? "record" : "class";
    }

    private static List<String> traits(ClassNode type, boolean extendable) {
        List<String> traits = new ArrayList<>();
        addIf(traits, has(declaredAccess(type), ACC_PUBLIC), "public");
        addIf(traits, extendable, "extendable");
        addIf(traits, hasConstructor(type) && !has(type.access, ACC_ABSTRACT), "instantiable");
        for (AnnotationNode meta : Modules.all(type.visibleAnnotations)) {
            if (meta.desc.startsWith("Ljava/lang/annotation/")) {
                traits.addAll(Signatures.settings(meta));
            }
        }
        return traits;
    }

    private static List<String> traits(FieldNode field) {
        List<String> traits = new ArrayList<>();
        addIf(traits, has(field.access, ACC_PUBLIC), "public");
        addIf(traits, !has(field.access, ACC_FINAL), "writable");
        if (field.value != null) {
            traits.add("= " + field.value);
        }
        return traits;
    }

    private static List<String> traits(MethodNode method, boolean ofExtendable) {
        List<String> traits = new ArrayList<>();
        boolean fixed = has(method.access, ACC_FINAL | ACC_STATIC) || method.name.equals(CONSTRUCTOR);
        addIf(traits, has(method.access, ACC_PUBLIC), "public");
        addIf(traits, ofExtendable && !fixed, "overridable");
        addIf(traits, has(method.access, ACC_VARARGS), "varargs");
        if (method.annotationDefault != null) {
            traits.add("default " + Signatures.value(method.annotationDefault));
        }
        return traits;
    }

    private static void addIf(List<String> traits, boolean holds, String trait) {
        if (holds) {
            traits.add(trait);
        }
    }

    private static boolean isExtendable(ClassNode type) {
        return !has(type.access, ACC_FINAL)
                && type.permittedSubclasses == null
                && (has(type.access, ACC_INTERFACE) || hasConstructor(type));
    }

    private static boolean hasConstructor(ClassNode type) {
        return type.methods.stream().anyMatch(method -> method.name.equals(CONSTRUCTOR) && isOffered(method));
    }

    private static boolean isOffered(MethodNode method) {
        return has(method.access, VISIBLE) && !has(method.access, ACC_SYNTHETIC);
    }

    private boolean isVisible(ClassNode type) {
        return has(declaredAccess(type), VISIBLE)
                && type.innerClasses.stream()
                        .filter(inner -> inner.name.equals(type.name))
                        .allMatch(inner -> inner.outerName != null
                                && isVisible(build.own(inner.outerName).orElseThrow()));
    }

    /** The flags of a nested class are those of its entry among the inner classes (JVMS 4.7.6). */
    private static int declaredAccess(ClassNode type) {
        return type.innerClasses.stream()
                .filter(inner -> inner.name.equals(type.name))
                .mapToInt(inner -> inner.access)
                .findAny()
                .orElse(type.access);
    }

    private boolean isChecked(String exception) {
        return Stream.concat(
                        Stream.of(exception), build.find(exception).map(this::supertypes).orElse(Set.of()).stream())
                .noneMatch(Set.of("java/lang/RuntimeException", "java/lang/Error")::contains);
    }

    private List<FieldNode> fields(ClassNode type) {
        Map<String, FieldNode> byName = new LinkedHashMap<>();
        ownHierarchy(type).forEach(owner -> owner.fields.forEach(field -> byName.putIfAbsent(field.name, field)));
        return byName.values().stream()
                .filter(field -> has(field.access, VISIBLE) && !has(field.access, ACC_SYNTHETIC))
                .toList();
    }

    private List<MethodNode> methods(ClassNode type) {
        return inherited(type, ownHierarchy(type));
    }

    /** The methods of these owners that the type has, without those that are overridden. */
    private List<MethodNode> inherited(ClassNode type, List<ClassNode> owners) {
        Set<String> seen = new HashSet<>(OF_OBJECT);
        List<MethodNode> methods = new ArrayList<>();
        for (ClassNode owner : owners) {
            boolean isSupertype = !owner.name.equals(type.name);
            int notInherited = ACC_PRIVATE | (has(owner.access, ACC_INTERFACE) ? ACC_STATIC : 0);
            for (MethodNode method : owner.methods) {
                boolean stays = isSupertype && (method.name.equals(CONSTRUCTOR) || has(method.access, notInherited));
                if (!stays && !has(method.access, ACC_SYNTHETIC) && seen.add(key(method))) {
                    methods.add(method);
                }
            }
            // A bridge hides the generic method that was overridden. javac also writes one for each public method of
            // a superclass that is not public, and that one overrides nothing.
            owner.methods.stream()
                    .filter(bridge -> has(bridge.access, ACC_BRIDGE) && !repeatsHiddenSuperclass(owner, bridge))
                    .forEach(bridge -> seen.add(key(bridge)));
        }
        return methods;
    }

    private boolean repeatsHiddenSuperclass(ClassNode owner, MethodNode bridge) {
        return ownHierarchy(owner).stream()
                .filter(above -> !has(above.access, ACC_PUBLIC | ACC_INTERFACE))
                .flatMap(above -> above.methods.stream())
                .anyMatch(method -> !has(method.access, ACC_ABSTRACT | ACC_SYNTHETIC)
                        && method.name.equals(bridge.name)
                        && method.desc.equals(bridge.desc));
    }

    private static String key(MethodNode method) {
        return method.name + method.desc.substring(0, method.desc.indexOf(')') + 1);
    }

    private List<ClassNode> ownHierarchy(ClassNode type) {
        return hierarchy(type).stream()
                .filter(any -> build.own(any.name).isPresent())
                .toList();
    }

    /** The type and its supertypes in the order in which they override: classes first, and subtypes first. */
    private List<ClassNode> hierarchy(ClassNode type) {
        Stream<ClassNode> above = supertypes(type).stream()
                .flatMap(name -> build.find(name).stream())
                .sorted(Comparator.<ClassNode, Boolean>comparing(any -> has(any.access, ACC_INTERFACE))
                        .thenComparingInt(any -> -supertypes(any).size()));
        return Stream.concat(Stream.of(type), above).toList();
    }

    private Set<String> supertypes(ClassNode type) {
        Set<String> names = new LinkedHashSet<>();
        Stream.concat(Stream.of(type.superName), type.interfaces.stream())
                .filter(Objects::nonNull)
                .forEach(name -> {
                    names.add(name);
                    build.find(name).ifPresent(above -> names.addAll(supertypes(above)));
                });
        return names;
    }

    private static boolean has(int access, int anyOf) {
        return (access & anyOf) != 0;
    }
}
