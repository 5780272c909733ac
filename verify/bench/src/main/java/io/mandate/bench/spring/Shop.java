package io.mandate.bench.spring;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;

/**
 * The application that is measured. It answers each line of its input with {@code answer} and a number. With no
 * scheduled jobs, it has the jobs that wait for {@link Work}, and the {@link Calls}.
 */
@EnableAutoConfiguration
@EnableScheduling
class Shop {
    private static final int CLOCK_PROCESS_CPUTIME_ID = 2;

    private static long lastKey;

    /** The arguments are the {@link Form}, the number of scheduled jobs, and Spring's own. */
    public static void main(String[] arguments) throws Throwable {
        ApplicationContext context = new SpringApplicationBuilder(
                        beans(Form.valueOf(arguments[0]), arguments[1].equals("0")))
                .properties("spring.application.name=shop", "spring.main.banner-mode=off", "shop.jobs=" + arguments[1])
                .run(arguments);
        // Without a library that needs the database at startup, the pool would open only later.
        context.getBean(JdbcTemplate.class).execute("SELECT 1");
        long startupMillis = ManagementFactory.getRuntimeMXBean().getUptime();
        MethodHandle clock = cpuClock();
        Body body = context.getBean(Body.class);
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            String[] words = line.split(" ", -1);
            double answer = switch (words[0]) {
                case "startup" -> startupMillis;
                case "port" -> context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
                case "cpu" -> cpuMillis(clock);
                case "runs" -> body.runs.get();
                case "body" -> {
                    body.kind = Body.Kind.valueOf(words[1]);
                    yield 0;
                }
                case "call" ->
                    call(
                            context.getBean(Calls.class),
                            words[1],
                            Integer.parseInt(words[2]),
                            Integer.parseInt(words[3]));
                default -> context.getBean(Work.class).time(words[0], words[1], Integer.parseInt(words[2]));
            };
            System.out.println("answer " + answer);
        }
        Runtime.getRuntime().halt(0);
    }

    private static Class<?>[] beans(Form form, boolean waitsForWork) throws ClassNotFoundException {
        List<Class<?>> beans = new ArrayList<>(List.of(Shop.class, Body.class, Work.class, Class.forName("shop.Jobs")));
        if (form == Form.DB_SCHEDULER) {
            beans.add(OnDbScheduler.class);
        } else if (form == Form.SHEDLOCK) {
            beans.add(OnShedLock.class);
            beans.addAll(waitsForWork ? List.of(OnShedLock.Workers.class, OnShedLock.Service.class) : List.of());
        } else if (waitsForWork) {
            beans.addAll(List.of(OnMandate.Workers.class, OnMandate.Service.class));
        }
        return beans.toArray(Class<?>[]::new);
    }

    /** Returns the mean milliseconds of a call. */
    private static double call(Calls calls, String what, int updates, int times) {
        IntConsumer call = switch (what) {
            case "known" -> _ -> calls.locked(0, updates);
            case "new" -> _ -> calls.locked(++lastKey, updates);
            default -> _ -> calls.onOneInstance(updates);
        };
        long beganNanos = System.nanoTime();
        IntStream.range(0, times).forEach(call);
        return (System.nanoTime() - beganNanos) / 1e6 / times;
    }

    /** The JDK tells a process' CPU time only in ticks of 10 ms, which is more than an idle one takes in a minute. */
    @SuppressWarnings("restricted")
    private static MethodHandle cpuClock() {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow("clock_gettime"),
                FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
    }

    private static double cpuMillis(MethodHandle clock) throws Throwable {
        MemorySegment time = Arena.ofAuto().allocate(ValueLayout.JAVA_LONG, 2);
        clock.invokeExact(CLOCK_PROCESS_CPUTIME_ID, time);
        return time.getAtIndex(ValueLayout.JAVA_LONG, 0) * 1e3 + time.getAtIndex(ValueLayout.JAVA_LONG, 1) / 1e6;
    }
}
