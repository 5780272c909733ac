package io.mandate.structure;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.net.URI;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The modules of the project and their packages, read from the compiled classes. */
final class Structure {
    private static final String PACKAGES = "io.mandate.";

    /** Generated classes, whose number says nothing. */
    private static final String GENERATED = "etcdapi";

    private static final String ELECTION_TYPES = "election.types";

    private static final String DRIVERS =
            "io\\.mandate\\.(election\\.internal\\.(jobs\\.(driver|admin)|moves|elections\\.(lock|candidate|loop)))";

    private final Dependencies modules = new Dependencies();
    private final SortedMap<String, Dependencies> packagesByModule = new TreeMap<>();
    /** Numbers of top-level classes. */
    private final SortedMap<String, Integer> classesByPackage = new TreeMap<>();
    /** The top-level classes of each package of the library. */
    private final SortedMap<String, Dependencies> classesOfLibrary = new TreeMap<>();

    private Structure() {}

    /** @param root the directory of the project: a module is named by its path below it */
    static Structure of(Path root) {
        String verification = root.resolve("verify").toUri().getRawPath();
        JavaClasses classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains(verification))
                .importPackages("io.mandate");
        Pattern module = Pattern.compile(Pattern.quote(root.toUri().getRawPath()) + "(.+?)/target/");
        Structure structure = new Structure();
        classes.forEach(type -> structure.add(type, module));
        return structure;
    }

    private void add(JavaClass type, Pattern modulePattern) {
        String module = module(type, modulePattern);
        String from = part(type);
        Dependencies packages = packagesByModule.computeIfAbsent(module, name -> new Dependencies());
        modules.add(module);
        packages.add(from);
        if (type.isTopLevelClass() && !type.getSimpleName().equals("package-info") && !from.startsWith(GENERATED)) {
            classesByPackage.merge(packageName(type), 1, Integer::sum);
        }
        if (module.startsWith("library/") && !type.getSimpleName().equals("package-info")) {
            addWithinPackage(type);
        }
        type.getDirectDependenciesFromSelf().stream()
                .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                .filter(target -> target.getPackageName().startsWith(PACKAGES)
                        && target.getSource().isPresent())
                .distinct()
                .forEach(target -> {
                    String targetModule = module(target, modulePattern);
                    modules.add(module, targetModule);
                    if (module.equals(targetModule)) {
                        packages.add(from, part(target));
                    }
                });
    }

    private void addWithinPackage(JavaClass type) {
        Dependencies classes = classesOfLibrary.computeIfAbsent(packageName(type), name -> new Dependencies());
        classes.add(topLevelName(type));
        type.getDirectDependenciesFromSelf().stream()
                .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                .filter(target -> target.getPackageName().equals(type.getPackageName()))
                .forEach(target -> classes.add(topLevelName(type), topLevelName(target)));
    }

    private static String topLevelName(JavaClass type) {
        return type.getEnclosingClass().map(Structure::topLevelName).orElse(type.getSimpleName());
    }

    private static String module(JavaClass type, Pattern pattern) {
        URI source = type.getSource().orElseThrow().getUri();
        Matcher matcher = pattern.matcher(source.toString());
        if (!matcher.find()) {
            throw new IllegalStateException(
                    type.getName() + " comes from " + source + ", not from a module of this clone: build with -am");
        }
        return matcher.group(1);
    }

    /**
     * The package, except for the API of elections. That is one package, so that users import one, and has two parts:
     * the types that the library below it takes and returns, and the classes that call what is below.
     */
    private static String part(JavaClass type) {
        String name = packageName(type);
        return switch (name) {
            case "election" -> createsWhatIsBelow(type) ? name : ELECTION_TYPES;
            case "election.internal.elections.runtime" -> "election";
            case "election.internal.stores.emulation" -> "election.store.records";
            case "election.internal" -> ELECTION_TYPES;
            default -> name;
        };
    }

    private static boolean createsWhatIsBelow(JavaClass type) {
        if (type.getEnclosingClass().isPresent()) {
            return createsWhatIsBelow(type.getEnclosingClass().get());
        }
        return type.getDirectDependenciesFromSelf().stream()
                .anyMatch(dependency ->
                        dependency.getTargetClass().getPackageName().matches(DRIVERS));
    }

    private static String packageName(JavaClass type) {
        return type.getPackageName().substring(PACKAGES.length());
    }

    Dependencies modules() {
        return modules;
    }

    /** The packages of each module, without {@code io.mandate.} */
    SortedMap<String, Dependencies> packagesByModule() {
        return packagesByModule;
    }

    /** The classes of each package of the library; a nested class counts as its top-level class. */
    SortedMap<String, Dependencies> classesOfLibrary() {
        return classesOfLibrary;
    }

    @Override
    public String toString() {
        Map.Entry<String, Integer> largest = classesByPackage.entrySet().stream()
                .max(Comparator.comparingInt(Map.Entry::getValue))
                .orElseThrow();
        return String.format(
                "%d modules, %d packages, largest %s with %d classes; arrows between packages of a module: %d, "
                        + "running back: %d",
                modules.parts().size(),
                packagesByModule.values().stream()
                        .mapToInt(packages -> packages.parts().size())
                        .sum(),
                largest.getKey(),
                largest.getValue(),
                packagesByModule.values().stream()
                        .mapToInt(packages -> packages.arrows().size())
                        .sum(),
                packagesByModule.values().stream()
                        .mapToInt(packages -> packages.runningBack().size())
                        .sum());
    }
}
