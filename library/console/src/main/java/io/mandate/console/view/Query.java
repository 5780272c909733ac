package io.mandate.console.view;

/**
 * What a page asks of a section.
 *
 * @param prefix what the names of the rows begin with
 * @param name the election, workload or {@code ELECTION/JOB} to show in detail
 */
public record Query(String prefix, String name) {}
