package io.mandate.verify.history;

import java.lang.instrument.Instrumentation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.jetbrains.lincheck.jvm.agent.InstrumentationMode;
import org.jetbrains.lincheck.jvm.agent.LincheckInstrumentation;

/**
 * Lincheck's verifier does not work without Lincheck's agent, although it needs no instrumented class. The agent would
 * redefine every class of the JVM, which takes minutes in a large process. So it is shown none.
 */
final class LincheckAgent {
    private LincheckAgent() {}

    /** Does nothing the second time, as when a simulation with a planted mistake has loaded this class again. */
    static void install() {
        LincheckInstrumentation agent = LincheckInstrumentation.INSTANCE;
        if (!agent.isInitialized()) {
            agent.attachJavaAgentDynamically(withoutClasses(ByteBuddyAgent.install()));
            agent.install(InstrumentationMode.STRESS);
        }
    }

    private static Instrumentation withoutClasses(Instrumentation real) {
        InvocationHandler handler = (_, method, arguments) -> switch (method.getName()) {
            case "getAllLoadedClasses" -> new Class<?>[0];
            case "addTransformer" -> null;
            default -> method.invoke(real, arguments);
        };
        return (Instrumentation) Proxy.newProxyInstance(
                LincheckAgent.class.getClassLoader(), new Class<?>[] {Instrumentation.class}, handler);
    }
}
