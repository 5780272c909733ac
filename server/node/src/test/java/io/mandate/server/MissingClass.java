package io.mandate.server;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;

/** Loads Mandate and gRPC anew, as if the version of gRPC lacked one class. */
public final class MissingClass extends ClassLoader {
    private final String missing;

    public MissingClass(String missing) {
        super(MissingClass.class.getClassLoader());
        this.missing = missing;
    }

    /** Runs this loader's copy of a task. */
    public void run(Class<? extends Runnable> task) throws ReflectiveOperationException {
        Constructor<?> constructor = loadClass(task.getName()).getDeclaredConstructor();
        constructor.setAccessible(true);
        ((Runnable) constructor.newInstance()).run();
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("io.mandate.") && !name.startsWith("io.grpc.")) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null || name.equals(missing)) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = file.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }
}
