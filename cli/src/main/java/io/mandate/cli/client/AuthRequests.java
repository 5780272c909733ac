package io.mandate.cli.client;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Sends the one request of a command about users and roles, and prints its answer. */
final class AuthRequests extends RequestOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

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

    /** Prints a line for each name; in JSON an object with this field. */
    void printNames(String field, List<String> names) {
        PrintWriter out = spec.commandLine().getOut();
        for (String name : names) {
            JsonObject object = new JsonObject();
            object.addProperty(field, name);
            out.println(json ? object.toString() : Printer.text(ByteString.copyFromUtf8(name)));
        }
        out.flush();
    }

    void print(List<JsonObject> objects) {
        Printer.objects(spec.commandLine().getOut(), json, objects);
    }
}
