package io.mandate.console.view;

/**
 * The parameters with which the browser requests a console view: a filter for the table, and the selected row.
 *
 * @param prefix only rows whose names start with this prefix are listed
 * @param name the election, workload or {@code ELECTION/JOB} to show in detail
 * @apiNote For integrations.
 */
public record Query(String prefix, String name) {}
