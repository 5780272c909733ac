package io.mandate.cli.supervise;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The process tree on systems other than Linux, where a process is found only through its living parent. */
final class Descendants implements ProcessTree {
    private final Set<ProcessHandle> followed = new HashSet<>();

    Descendants(Process root) {
        followed.add(root.toHandle());
    }

    @Override
    public Set<Long> running() {
        for (ProcessHandle process : List.copyOf(followed)) {
            if (process.isAlive() && process.parent().filter(followed::contains).isEmpty()) {
                process.descendants().forEach(followed::add);
            }
        }
        followed.removeIf(process -> !process.isAlive());
        return followed.stream().map(ProcessHandle::pid).collect(Collectors.toSet());
    }

    @Override
    public void signal(long id, boolean kill) {
        followed.stream()
                .filter(process -> process.pid() == id)
                .forEach(kill ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
    }

    @Override
    public Map<Long, Long> followed() {
        return Map.of();
    }
}
