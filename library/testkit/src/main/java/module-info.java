/** For tests of elections: stores in memory, virtual time, the suite that every store adapter must pass. */
module io.mandate.testkit {
    requires transitive io.mandate.election;
    requires transitive org.junit.jupiter.api;
    requires org.assertj.core;
    requires static transitive org.jspecify;

    exports io.mandate.testkit;
    exports io.mandate.testkit.job;
    exports io.mandate.testkit.time;
}
