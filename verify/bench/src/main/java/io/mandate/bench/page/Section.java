package io.mandate.bench.page;

import io.mandate.verify.report.Plot;
import io.mandate.verify.report.Table;
import java.util.List;

/** The figures of one section of the page. An empty plot is not shown. */
record Section(Table table, Plot plot) {
    Section(Table table) {
        this(table, new Plot("", List.of()));
    }
}
