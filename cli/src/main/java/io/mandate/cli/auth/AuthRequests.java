package io.mandate.cli.auth;

import io.grpc.MethodDescriptor;
import io.mandate.cli.client.RequestOptions;
import io.mandate.cli.client.StoreClient;
import io.mandate.cli.output.Fields;
import java.util.List;

/** Sends the one request of a command about users and roles, and prints its answer. */
final class AuthRequests extends RequestOptions {

    <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
        try (StoreClient client = connect(null)) {
            return client.read(method, request);
        }
    }

    <Q> void change(MethodDescriptor<Q, ?> method, Q request, String done) {
        try (StoreClient client = connect(null)) {
            client.write(method, request);
        }
        printNames("done", List.of(done));
    }

    /** Prints a line for each name. In JSON, each line is an object with the name under {@code field}. */
    void printNames(String field, List<String> names) {
        names.forEach(name -> output.print(new Fields().with(field, name), Fields.printable(name)));
    }
}
