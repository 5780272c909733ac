package io.mandate.election.job;

import io.mandate.election.spi.jdbc.Callers;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A lambda, method reference or anonymous class of the application, found on a worker thread's stack.
 * {@link OtherThreads} uses it to guess whether a guarded job has submitted that thread's work. Java does not record
 * the submitting thread, but the generated names show in which class and method the code was written.
 *
 * @param type the class of the task
 * @param host the class in which it was written
 * @param method the method in which it was written; empty if its name does not tell
 */
record Task(String type, String host, String method) {
    /** The class of a lambda is hidden. */
    private static final StackWalker WALKER = StackWalker.getInstance(StackWalker.Option.SHOW_HIDDEN_FRAMES);

    private static final Pattern TYPE = Pattern.compile("(.*?[^$])\\$(?:\\$Lambda.*|\\d+)");

    /** The body of a lambda, as Java and Kotlin name it. */
    private static final Pattern BODY = Pattern.compile("lambda\\$(.+)\\$\\d+|(.+?)\\$lambda[$-].*");

    private static final Pattern HANDS_OVER = Pattern.compile("java\\.lang\\.Thread\\.(join|<init>)"
            + "|java\\.util\\.concurrent\\.(\\w*(Future|Executor|ForkJoin)|CountDownLatch)");

    static List<StackTraceElement> stackOfThisThread() {
        return WALKER.walk(all -> all.map(StackFrame::toStackTraceElement).toList());
    }

    static boolean isOfExecutor(List<StackTraceElement> stack) {
        return stack.stream().anyMatch(frame -> frame.getClassName().equals(ThreadPoolExecutor.class.getName()));
    }

    static boolean isInParallelStream(List<StackTraceElement> stack) {
        return stack.stream()
                .anyMatch(frame -> frame.getClassName().startsWith("java.util.stream.")
                        && (frame.getClassName().endsWith("Task")
                                || frame.getMethodName().endsWith("valuateParallel")));
    }

    /** Whether a thread is starting or awaiting other threads. */
    static boolean awaitsOthers(List<StackTraceElement> stack) {
        return stack.stream()
                .takeWhile(frame -> frame.getClassName().matches("(java|jdk)\\..*"))
                .anyMatch(Task::handsOver);
    }

    private static boolean handsOver(StackTraceElement frame) {
        return HANDS_OVER
                .matcher(frame.getClassName() + "." + frame.getMethodName())
                .lookingAt();
    }

    /** Returns the tasks on a stack whose hosts have not called them. */
    static List<Task> on(List<StackTraceElement> stack) {
        List<StackTraceElement> frames = stack.stream()
                .filter(frame -> Callers.isOfApplication(frame.getClassName()))
                .toList();
        List<Task> tasks = new ArrayList<>();
        Set<String> callers = new HashSet<>();
        for (int i = frames.size() - 1; i >= 0; i--) {
            String type = frames.get(i).getClassName();
            Matcher task = TYPE.matcher(type);
            if (task.matches() && !callers.contains(task.group(1))) {
                String called = i == 0 ? "" : frames.get(i - 1).getMethodName();
                tasks.add(new Task(type, task.group(1), BODY.matcher(called).matches() ? enclosing(called) : ""));
            }
            callers.add(type);
        }
        return tasks;
    }

    boolean standsIn(@Nullable Method job) {
        return job != null && host.equals(job.getDeclaringClass().getName()) && method.equals(job.getName());
    }

    private static String enclosing(String method) {
        Matcher body = BODY.matcher(method);
        return body.matches() ? body.replaceFirst("$1$2") : method;
    }

    /**
     * Whether a run's stack is in the method of this task. If that is unknown, a method of the host has to be starting
     * or awaiting other threads.
     *
     * @param run the innermost frame first
     */
    boolean comesFrom(List<StackTraceElement> run) {
        boolean handsOver = false;
        for (StackTraceElement frame : run) {
            String type = frame.getClassName();
            if (type.equals(host) && (method.isEmpty() ? handsOver : method.equals(enclosing(frame.getMethodName())))) {
                return true;
            }
            handsOver = handsOver(frame) || (handsOver && type.startsWith("java."));
        }
        return false;
    }
}
