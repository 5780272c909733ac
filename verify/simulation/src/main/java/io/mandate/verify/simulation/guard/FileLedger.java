package io.mandate.verify.simulation.guard;

import io.mandate.election.Term;
import io.mandate.election.guard.file.FileDraft;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.election.guard.file.FileVersion;
import io.mandate.verify.simulation.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A ledger in a {@link FileGuard} on a simulated disk, where a writer can be stopped before any of its system calls.
 */
final class FileLedger implements GuardedLedger {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final Path path = disk.getPath("/ledger");
    private final PlantedGuardFault planted;
    private int temporaries;

    /** @param step runs before each system call */
    FileLedger(PlantedGuardFault planted, Runnable step) {
        this.planted = planted;
        disk.beforeEachCall(step);
        if (planted == PlantedGuardFault.COMPARES_BEFORE) {
            disk.linkWithoutComparing();
        }
    }

    @Override
    public Writer open() {
        FileGuard file = FileGuard.at(path);
        return switch (planted) {
            case REMOVED -> this::appendUnguarded;
            case FORGETS_OPERATIONS -> (term, entry) -> file.update(term, draft -> append(draft, entry));
            default -> (term, entry) -> file.once(term, entry.operation(), draft -> append(draft, entry));
        };
    }

    private static String append(FileDraft draft, Entry entry) {
        draft.write(text(draft.text(), entry));
        return before(draft.text());
    }

    private String appendUnguarded(Term term, Entry entry) throws IOException {
        String text = text(plain(), entry);
        temporaries++;
        Path temporary = disk.getPath("/temporary-" + temporaries);
        try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(bytes(text)));
        }
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
        return before(text);
    }

    private static String text(String present, Entry entry) {
        return present + entry.token() + " " + entry.operation() + "\n";
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String before(String text) {
        return String.valueOf(text.lines().count() - 1);
    }

    private String plain() throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(bytes);
            return new String(bytes.array(), StandardCharsets.UTF_8);
        } catch (NoSuchFileException none) {
            return "";
        }
    }

    @Override
    public List<Entry> entries() {
        try {
            String text = planted == PlantedGuardFault.REMOVED
                    ? plain()
                    : FileGuard.at(path).read().map(FileVersion::text).orElse("");
            return text.lines()
                    .map(line -> line.split(" ", 2))
                    .map(parts -> new Entry(Long.parseLong(parts[0]), parts[1]))
                    .toList();
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    @Override
    public void close() {
        // The disk is in memory.
    }
}
