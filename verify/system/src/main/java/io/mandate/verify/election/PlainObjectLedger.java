package io.mandate.verify.election;

import io.mandate.demo.Ledger;
import io.mandate.election.Term;
import io.mandate.election.guard.http.RequestSigner;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A ledger in an object, written without a guard. */
record PlainObjectLedger(HttpClient client, URI uri, RequestSigner signer) implements Ledger {
    private static final int OK = 200;

    @Override
    public Snapshot read() throws IOException, InterruptedException {
        HttpResponse<String> answer =
                client.send(signed(HttpRequest.newBuilder(uri), new byte[0]), HttpResponse.BodyHandlers.ofString());
        return new Snapshot(answer.statusCode() == OK ? answer.body() : "", "");
    }

    @Override
    public boolean append(Term term, Snapshot seen, String line) throws IOException, InterruptedException {
        byte[] body = seen.with(line).getBytes(StandardCharsets.UTF_8);
        HttpRequest put = signed(HttpRequest.newBuilder(uri).PUT(HttpRequest.BodyPublishers.ofByteArray(body)), body);
        return client.send(put, HttpResponse.BodyHandlers.discarding()).statusCode() / 100 == OK / 100;
    }

    private HttpRequest signed(HttpRequest.Builder request, byte[] body) {
        signer.sign(request, ByteBuffer.wrap(body));
        return request.build();
    }
}
