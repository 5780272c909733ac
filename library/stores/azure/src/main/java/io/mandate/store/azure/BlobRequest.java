package io.mandate.store.azure;

import io.mandate.store.support.HttpRequests;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An immutable HTTP request to Azure Blob Storage, to which headers and a signature can be added before it is sent.
 *
 * @param body empty for none
 */
record BlobRequest(String method, URI uri, SortedMap<String, String> headers, String body) {
    BlobRequest {
        headers = Collections.unmodifiableSortedMap(new TreeMap<>(headers));
    }

    BlobRequest withHeader(String name, String value) {
        SortedMap<String, String> more = new TreeMap<>(headers);
        more.put(name, value);
        return new BlobRequest(method, uri, more, body);
    }

    BlobRequest withQuery(String query) {
        return new BlobRequest(
                method, URI.create(uri + (uri.getRawQuery() == null ? "?" : "&") + query), headers, body);
    }

    int bodyBytes() {
        return body.getBytes(StandardCharsets.UTF_8).length;
    }

    HttpRequest toHttp() {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri).method(method, HttpRequests.once(body));
        headers.forEach(request::setHeader);
        return request.build();
    }
}
