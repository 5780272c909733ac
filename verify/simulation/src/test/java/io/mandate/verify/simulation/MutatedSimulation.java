package io.mandate.verify.simulation;

import static net.bytebuddy.matcher.ElementMatchers.named;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;

/**
 * A simulation of the project's code with a mistake in it: one method does something else. Everything is loaded again,
 * so the other tests do not notice.
 */
public final class MutatedSimulation {
    /**
     * One method that does something else.
     *
     * @param type the class that has the method
     * @param mistake the {@link Advice} that makes it wrong
     */
    public record Mutation(String type, String method, Class<?> mistake) {}

    private final Constructor<?> constructor;
    private final Method run;
    private final Method violation;

    /** With one {@link Mutation}. */
    public MutatedSimulation(Class<?> simulation, String type, String method, Class<?> mistake) {
        this(simulation, List.of(new Mutation(type, method, mistake)));
    }

    /**
     * Creates the simulation.
     *
     * @param simulation has a constructor with a seed, and a method {@code run} whose result has a {@code violation}
     * @param mutations each of another class; several if two rules guard against the same mistake
     */
    public MutatedSimulation(Class<?> simulation, List<Mutation> mutations) {
        try {
            Map<String, byte[]> classes = new HashMap<>();
            for (Mutation mutation : mutations) {
                classes.put(mutation.type(), mutate(mutation.type(), mutation.method(), mutation.mistake()));
            }
            ClassLoader loader = new Loader(classes);
            Class<?> mutated = loader.loadClass(simulation.getName());
            this.constructor = mutated.getDeclaredConstructor(long.class);
            this.run = mutated.getDeclaredMethod("run");
            this.violation = run.getReturnType().getDeclaredMethod("violation");
            AccessibleObject.setAccessible(new AccessibleObject[] {constructor, run, violation}, true);
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("the code or its simulation has changed", changed);
        }
    }

    private static byte[] mutate(String type, String method, Class<?> mistake) throws ClassNotFoundException {
        Class<?> original = Class.forName(type);
        if (java.util.Arrays.stream(original.getDeclaredMethods())
                .noneMatch(declared -> declared.getName().equals(method))) {
            throw new LinkageError(type + " has no method " + method);
        }
        return new ByteBuddy()
                .redefine(original, ClassFileLocator.ForClassLoader.of(original.getClassLoader()))
                .visit(Advice.to(mistake).on(named(method)))
                .make()
                .getBytes();
    }

    /** Runs a seed; returns the invariant that was violated, if one was. */
    public Optional<String> run(long seed) {
        return message(seed).map(text -> text.replaceFirst("^at \\d+ ms: ", "").replaceFirst(":(?s).*", ""));
    }

    /** As {@link #run}, with the evidence. */
    public Optional<String> message(long seed) {
        try {
            return Optional.ofNullable(violation.invoke(run.invoke(constructor.newInstance(seed))))
                    .map(Object::toString);
        } catch (ReflectiveOperationException failed) {
            throw new LinkageError("seed " + seed, failed);
        }
    }

    /** Loads the project's classes again, some of them from other bytes. */
    private static final class Loader extends ClassLoader {
        private final Map<String, byte[]> mutated;

        Loader(Map<String, byte[]> mutated) {
            super(MutatedSimulation.class.getClassLoader());
            this.mutated = mutated;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                if (loaded != null) {
                    return loaded;
                }
                if (!name.startsWith("io.mandate.")) {
                    return super.loadClass(name, resolve);
                }
                byte[] bytes = mutated.containsKey(name) ? mutated.get(name) : read(name);
                return defineClass(name, bytes, 0, bytes.length);
            }
        }

        private byte[] read(String name) throws ClassNotFoundException {
            try (InputStream bytes =
                    Objects.requireNonNull(getParent()).getResourceAsStream(name.replace('.', '/') + ".class")) {
                return Objects.requireNonNull(bytes, name).readAllBytes();
            } catch (IOException failed) {
                throw new ClassNotFoundException(name, failed);
            }
        }
    }
}
