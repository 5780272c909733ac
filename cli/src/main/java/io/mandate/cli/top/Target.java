package io.mandate.cli.top;

import java.util.List;

/**
 * A node whose metrics are read.
 *
 * @param memberId in hexadecimal; empty if any member may answer
 * @param urls for clients, tried in turn; none if the member has never started
 */
public record Target(String name, String memberId, List<String> urls) {
    public Target {
        urls = List.copyOf(urls);
    }
}
