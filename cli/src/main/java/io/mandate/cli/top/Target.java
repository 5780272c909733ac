package io.mandate.cli.top;

import java.util.List;

/**
 * A node whose metrics are read.
 *
 * @param memberId the member's id in hexadecimal; empty if any member may answer
 * @param urls the node's client URLs, which are tried in turn; none if the member has never started
 */
public record Target(String name, String memberId, List<String> urls) {
    public Target {
        urls = List.copyOf(urls);
    }
}
