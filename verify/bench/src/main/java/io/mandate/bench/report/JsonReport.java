package io.mandate.bench.report;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Metrics;
import io.mandate.bench.metric.Product;
import io.mandate.bench.metric.Results;
import io.mandate.bench.metric.Summary;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The results for programs, with every sample. */
public final class JsonReport {
    /** One sample that is not a number must not cost the results of an hour. */
    private static final Gson GSON = new GsonBuilder()
            .setPrettyPrinting()
            .disableHtmlEscaping()
            .serializeSpecialFloatingPointValues()
            .create();

    private JsonReport() {}

    /**
     * All samples as JSON.
     *
     * @param facts the machine, the servers and the settings, printed unchanged
     */
    public static String render(Map<String, String> facts, Results results) {
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("facts", facts);
        results.othersCores().ifPresent(others -> root.put("othersCores", others.median()));
        List<Object> metrics = new ArrayList<>();
        Metrics.ALL.stream().filter(results::hasAny).forEach(metric -> metrics.add(metricOf(results, metric)));
        root.put("metrics", metrics);
        return GSON.toJson(root) + "\n";
    }

    private static Map<String, Object> metricOf(Results results, Metric metric) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", metric.id());
        fields.put("row", metric.benchmark().id());
        fields.put("work", metric.work());
        fields.put("quantity", metric.quantity());
        fields.put("unit", metric.unit());
        Summary.ratio(results.summary(Product.MANDATE, metric), results.summary(Product.ETCD, metric))
                .ifPresent(ratio -> fields.put("ratio", ratio));
        for (Product product : results.products()) {
            Map<String, Object> side = new LinkedHashMap<>();
            results.summary(product, metric).ifPresent(summary -> {
                side.put("median", summary.median());
                side.put("min", summary.min());
                side.put("max", summary.max());
            });
            side.put("samples", results.values(product, metric));
            side.put("voids", results.voids(product, metric));
            fields.put(product.title().toLowerCase(Locale.ROOT), side);
        }
        return fields;
    }
}
