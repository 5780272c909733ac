package io.mandate.verify.api;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.ModuleNode;

/** Which artifact has which public package, and what its module descriptor says to other modules. */
final class Modules {
    private Modules() {}

    static Offers of(Build build) {
        Offers offers = new Offers();
        for (Build.Artifact artifact : build.artifacts()) {
            String id = artifact.id();
            offers.add(id, "artifact");
            artifact.classes().stream()
                    .filter(type -> isInPublicPackage(artifact, type))
                    .forEach(type -> offers.add(id, "package " + packageOf(type).replace('/', '.')));
            ModuleNode module = artifact.module();
            if (module != null) {
                offers.add(id, "module " + module.name);
                all(module.requires).stream()
                        .filter(required -> (required.access & Opcodes.ACC_TRANSITIVE) != 0)
                        .forEach(required -> offers.add(id, "requires transitive " + required.module));
                all(module.provides).forEach(given -> offers.add(id, "provides " + given.service.replace('/', '.')));
            }
        }
        return offers;
    }

    /** The rule of UPGRADING.md, "What is public". */
    static boolean isInPublicPackage(Build.Artifact artifact, ClassNode type) {
        String name = packageOf(type);
        ModuleNode module = artifact.module();
        if (module != null) {
            return all(module.exports).stream()
                    .anyMatch(export ->
                            export.packaze.equals(name) && all(export.modules).isEmpty());
        }
        return switch (artifact.id()) {
            case "mandate-server" -> name.equals("io/mandate/server");
            case "mandate-cli", "mandate-demo" -> false;
            default -> !name.matches("(io/mandate/spring/boot/(autoconfigure|console)|.*/internal)(/.*)?");
        };
    }

    private static String packageOf(ClassNode type) {
        return type.name.substring(0, type.name.lastIndexOf('/'));
    }

    /** ASM has null in place of an empty list. */
    static <T> List<T> all(@Nullable List<T> list) {
        return Objects.requireNonNullElse(list, List.of());
    }
}
