package io.mandate.formats.library;

import io.mandate.election.Election;
import io.mandate.election.Term;
import io.mandate.election.store.LeaseStore;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;

/**
 * The class by which the Spring Boot starter lists a leader's work in the store. It is called by reflection, because it
 * is not public, and because Spring's dependencies clash with those of a node.
 */
public final class StarterWork {
    public static final String CLASS = "io.mandate.spring.boot.internal.candidates.LeaderWork";

    /** The name in 59c33af1, whose jars write that release's fixture. */
    private static final String RELEASED_CLASS = "io.mandate.spring.boot.internal.annotations.LeaderWork";

    private final Object work;

    public StarterWork(LeaseStore store, String election, String... names) throws ReflectiveOperationException {
        boolean isReleased = StarterWork.class.getResource("/" + RELEASED_CLASS.replace('.', '/') + ".class") != null;
        Constructor<?> constructor =
                Class.forName(isReleased ? RELEASED_CLASS : CLASS).getDeclaredConstructor(String.class);
        constructor.setAccessible(true);
        work = constructor.newInstance(election);
        call("shareIn", LeaseStore.class, store);
        for (String name : names) {
            call("add", String.class, name);
        }
    }

    void publish(Term term) throws ReflectiveOperationException {
        call("publish", Term.class, term);
    }

    /** Logs a warning with the work that the leader of this candidate's election lacks. */
    public void compareIn(Election candidate) throws ReflectiveOperationException {
        call("compareIn", Election.class, candidate);
    }

    private void call(String name, Class<?> parameter, Object argument) throws ReflectiveOperationException {
        Method method = work.getClass().getDeclaredMethod(name, parameter);
        method.setAccessible(true);
        method.invoke(work, argument);
    }
}
