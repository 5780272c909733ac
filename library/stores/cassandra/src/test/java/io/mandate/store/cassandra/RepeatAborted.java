package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.retry.RetryVerdict;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.internal.core.retry.DefaultRetryPolicy;

/** The retries of a careless application: what was under way on a lost connection is sent again, on another one. */
public final class RepeatAborted extends DefaultRetryPolicy {
    private static final int RETRIES_MAX = 10;

    /** For the driver. */
    public RepeatAborted(DriverContext context, String profile) {
        super(context, profile);
    }

    @Override
    public RetryVerdict onRequestAbortedVerdict(Request request, Throwable error, int retries) {
        return retries < RETRIES_MAX ? RetryVerdict.RETRY_SAME : RetryVerdict.RETHROW;
    }
}
