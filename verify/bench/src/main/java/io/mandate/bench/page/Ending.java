package io.mandate.bench.page;

/** How a leader's process ends. */
public enum Ending {
    CRASH("crash"),
    KILL("kill -9"),
    HOST_LOST("host lost"),
    ORDERLY("orderly stop");

    /** Two TTLs. A leader without a successor by then is recorded with this time. */
    public static final long MILLIS_MAX = 20_000;

    public final String title;

    Ending(String title) {
        this.title = title;
    }
}
