package io.mandate.bench.elections;

import java.util.concurrent.atomic.LongAdder;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/** Counts the requests of all AWS clients in this process: the emulator of DynamoDB has no counters. */
public final class AwsRequests implements ExecutionInterceptor {
    private static final LongAdder SENT = new LongAdder();

    static long count() {
        return SENT.sum();
    }

    @Override
    public void beforeTransmission(Context.BeforeTransmission context, ExecutionAttributes attributes) {
        SENT.increment();
    }
}
