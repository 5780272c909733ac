package io.mandate.verify.api;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.ModuleNode;

/** The class files of Mandate's artifacts. They are read and not loaded, so their dependencies may be missing. */
final class Build {
    private static final Pattern JAR = Pattern.compile("(mandate-[a-z0-9-]+?)-\\d+\\.\\d+.*\\.jar");
    private static final Pattern OWN_ID = Pattern.compile("</parent>.*?<artifactId>(.+?)<", Pattern.DOTALL);

    /** @param module null if the artifact has no module descriptor */
    record Artifact(String id, @Nullable ModuleNode module, List<ClassNode> classes) {
        static Artifact of(String id, List<ClassNode> files) {
            ModuleNode module = files.stream()
                    .filter(file -> file.module != null)
                    .map(file -> file.module)
                    .findAny()
                    .orElse(null);
            return new Artifact(
                    id,
                    module,
                    files.stream().filter(file -> !file.name.endsWith("-info")).toList());
        }
    }

    private final List<Artifact> artifacts;
    private final Map<String, ClassNode> own = new HashMap<>();
    private final Map<String, Optional<ClassNode>> ofJdk = new HashMap<>();

    Build(List<Artifact> artifacts) {
        this.artifacts = artifacts;
        artifacts.forEach(artifact -> artifact.classes().forEach(type -> own.put(type.name, type)));
    }

    /** Takes jars, and the directories of classes that Maven puts in their place before the phase "package". */
    static Build onClassPath() throws IOException {
        List<Artifact> artifacts = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            Matcher jar = JAR.matcher(String.valueOf(path.getFileName()));
            if (jar.matches()) {
                try (FileSystem files = FileSystems.newFileSystem(path)) {
                    artifacts.add(read(jar.group(1), files.getPath("/")));
                }
            } else if (path.endsWith("target/classes")) {
                Matcher id = OWN_ID.matcher(Files.readString(path.resolve("../../pom.xml")));
                if (id.find()) {
                    artifacts.add(read(id.group(1), path));
                }
            }
        }
        artifacts.removeIf(artifact -> artifact.id().matches("mandate-(verify-.*|fixtures|test-.*)"));
        return new Build(artifacts);
    }

    static Artifact read(String id, Path root) throws IOException {
        List<ClassNode> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file :
                    files.filter(any -> any.toString().endsWith(".class")).toList()) {
                classes.add(parse(Files.readAllBytes(file), ClassReader.SKIP_CODE));
            }
        }
        return Artifact.of(id, classes);
    }

    private static ClassNode parse(byte[] file, int options) {
        ClassNode type = new ClassNode();
        new ClassReader(file).accept(type, options);
        return type;
    }

    /** Reads a class of the class path with the bodies of its methods. */
    static ClassNode withCode(String name) {
        return resource(ClassLoader.getSystemClassLoader(), name, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES)
                .orElseThrow();
    }

    private static Optional<ClassNode> resource(ClassLoader loader, String name, int options) {
        try (InputStream file = loader.getResourceAsStream(name + ".class")) {
            return file == null ? Optional.empty() : Optional.of(parse(file.readAllBytes(), options));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    List<Artifact> artifacts() {
        return artifacts;
    }

    /** Empty if the build has no such artifact. */
    List<ClassNode> classesOf(String id) {
        return artifacts.stream()
                .filter(artifact -> artifact.id().equals(id))
                .flatMap(artifact -> artifact.classes().stream())
                .toList();
    }

    /**
     * Reads a constant of an internal class, which is found by its simple name because builds have it in different
     * packages. Empty if the artifact has no such class.
     */
    Optional<Object> constant(String id, String simpleName, String constant) throws ReflectiveOperationException {
        for (ClassNode type : classesOf(id)) {
            if (type.name.endsWith("/" + simpleName)) {
                return Optional.of(field(Class.forName(type.name.replace('/', '.')), constant)
                        .get(null));
            }
        }
        return Optional.empty();
    }

    static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** A class of Mandate, by its name with slashes. */
    Optional<ClassNode> own(String name) {
        return Optional.ofNullable(own.get(name));
    }

    /** A class of Mandate or of the JDK. Other libraries are left out, because not all are on the class path. */
    Optional<ClassNode> find(String name) {
        return own(name)
                .or(() -> ofJdk.computeIfAbsent(
                        name, first -> resource(ClassLoader.getPlatformClassLoader(), name, ClassReader.SKIP_CODE)));
    }
}
