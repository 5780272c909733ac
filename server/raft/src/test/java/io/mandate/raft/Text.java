package io.mandate.raft;

/** A command for tests. */
record Text(String text) implements Command {
    @Override
    public int bytes() {
        return text.length();
    }

    @Override
    public String toString() {
        return '"' + text + '"';
    }
}
