package io.mandate.bench.metric;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The samples of each product and metric. A measurement with errors or without any operation is void: it is kept with
 * its reason, and ignored in medians. Not thread-safe.
 */
public final class Results {
    private final Map<Product, Map<Metric, List<Double>>> values = new EnumMap<>(Product.class);
    private final Map<Product, Map<Metric, List<String>>> voids = new EnumMap<>(Product.class);

    private final List<Double> othersCores = new ArrayList<>();
    private boolean crashed;

    /** Adds the cores that other processes used during a measurement. */
    public void addOthersCores(double cores) {
        othersCores.add(cores);
    }

    /** The larger this is, the less the figures mean. */
    public Optional<Summary> othersCores() {
        return Summary.of(othersCores);
    }

    public void add(Product product, Metric metric, double value) {
        if (!Double.isFinite(value)) {
            addVoid(product, metric, "measured " + value);
            return;
        }
        series(values, product, metric).add(value);
    }

    public void addVoid(Product product, Metric metric, String reason) {
        series(voids, product, metric).add(reason);
    }

    /** The samples, in the order of measurement. */
    public List<Double> values(Product product, Metric metric) {
        return List.copyOf(series(values, product, metric));
    }

    /** The reasons of void measurements, in the order of measurement. */
    public List<String> voids(Product product, Metric metric) {
        return List.copyOf(series(voids, product, metric));
    }

    public Optional<Summary> summary(Product product, Metric metric) {
        return Summary.of(series(values, product, metric));
    }

    public boolean hasAny(Metric metric) {
        for (Product product : Product.values()) {
            if (!series(values, product, metric).isEmpty()
                    || !series(voids, product, metric).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** The products that the reports show: an earlier build only if it was measured. */
    public List<Product> products() {
        boolean earlier = Metrics.ALL.stream()
                .anyMatch(metric -> !values(Product.EARLIER, metric).isEmpty()
                        || !voids(Product.EARLIER, metric).isEmpty());
        return earlier ? List.of(Product.values()) : List.of(Product.ETCD, Product.MANDATE);
    }

    public int voidCount() {
        return voids.values().stream()
                .flatMap(series -> series.values().stream())
                .mapToInt(List::size)
                .sum();
    }

    /** Whether a measurement is void, or nothing was measured at all. */
    public boolean isVoid() {
        boolean nothing = values.values().stream()
                .flatMap(series -> series.values().stream())
                .allMatch(List::isEmpty);
        return nothing || voidCount() > 0;
    }

    /** Records that a cluster did not start, or that a measurement threw what no overloaded server explains. */
    public void addCrash() {
        crashed = true;
    }

    public boolean hasCrashed() {
        return crashed;
    }

    private static <T> List<T> series(Map<Product, Map<Metric, List<T>>> all, Product product, Metric metric) {
        return all.computeIfAbsent(product, _ -> new LinkedHashMap<>()).computeIfAbsent(metric, _ -> new ArrayList<>());
    }
}
