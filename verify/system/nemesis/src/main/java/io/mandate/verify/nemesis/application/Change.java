package io.mandate.verify.nemesis.application;

/** What an operator does to a running application or to its store. Successive seeds take each in turn. */
enum Change {
    STORE_MOVED,
    TABLE_MOVED,
    NAME_MOVED,
    STORE_CHANGED_WITHOUT_MOVE,
    TABLE_CHANGED_WITHOUT_MOVE,
    NAME_CHANGED_WITHOUT_MOVE,
    STORE_EMPTIED,
    STORE_PUT_BACK,
    BUILD_UPGRADED,
    SYNCHRONOUS_FAILOVER;

    /** Whether the work must go on all the time. After a mistake or an outage it may stop until the operator acts. */
    boolean isOrderly() {
        return keepsJobs() && this != SYNCHRONOUS_FAILOVER;
    }

    /** Whether the records of the job reach every leader, so that each slot must run once. */
    boolean keepsJobs() {
        return switch (this) {
            case STORE_MOVED, TABLE_MOVED, NAME_MOVED, BUILD_UPGRADED, SYNCHRONOUS_FAILOVER -> true;
            case STORE_CHANGED_WITHOUT_MOVE,
                    TABLE_CHANGED_WITHOUT_MOVE,
                    NAME_CHANGED_WITHOUT_MOVE,
                    STORE_EMPTIED,
                    STORE_PUT_BACK -> false;
        };
    }
}
