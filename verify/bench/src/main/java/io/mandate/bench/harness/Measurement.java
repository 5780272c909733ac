package io.mandate.bench.harness;

import io.mandate.bench.metric.Metric;
import java.util.List;

/** One measurement on a running cluster. */
public interface Measurement {

    /** The metrics that it adds to the results, as values or as void measurements. */
    List<Metric> metrics();

    /** Measures once. An exception makes all its metrics void. */
    void measure(Target target) throws Exception;
}
