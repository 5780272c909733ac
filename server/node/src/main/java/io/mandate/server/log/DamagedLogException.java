package io.mandate.server.log;

import io.mandate.server.files.DamagedFileException;

/**
 * The files of a log are damaged beyond an unfinished last write, so that it is unknown which entries are lost. The
 * message names the place.
 */
public final class DamagedLogException extends DamagedFileException {
    private static final long serialVersionUID = 1L;

    public DamagedLogException(String problem) {
        super(problem);
    }

    private DamagedLogException(String problem, String remedy) {
        super(problem, remedy);
    }

    @Override
    public DamagedLogException withRemedy(String remedy) {
        return new DamagedLogException(problem(), remedy);
    }

    DamagedLogException(LogDisk disk, String file, long offset, String expected) {
        this("the log is damaged: " + disk + "/" + file + " at byte " + offset + ", expected " + expected);
    }
}
