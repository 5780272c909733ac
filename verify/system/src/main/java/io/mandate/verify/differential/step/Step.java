package io.mandate.verify.differential.step;

import com.google.protobuf.Message;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.election.LeaderRequest;

/**
 * One action on both servers. Requests contain common names of leases, which each {@link ComparedServer} translates to
 * its server's ids.
 */
public sealed interface Step {
    <R> R accept(Handler<R> handler);

    /** The name under which the report counts it; empty for a step that sends the server no new request. */
    String kind();

    /** A unary call, answered before the next step. */
    record Call(UnaryCall call, Message request) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.call(this);
        }

        @Override
        public String kind() {
            return call.name();
        }
    }

    /** A unary call that may block until a later step releases it. */
    record Begin(String name, UnaryCall call, Message request) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.begin(this);
        }

        @Override
        public String kind() {
            return "blocking " + call.name();
        }
    }

    /** Waits for the answer to a {@link Begin}. */
    record Finish(String name) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.finish(this);
        }

        @Override
        public String kind() {
            return "";
        }
    }

    /** The client cancels the call of a {@link Begin}. */
    record Abandon(String name) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.abandon(this);
        }

        @Override
        public String kind() {
            return "abandoned call";
        }
    }

    /**
     * Repeats a count-only read until it returns this count: the only way to wait for an action of the server itself.
     */
    record AwaitCount(RangeRequest range, long count) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.awaitCount(this);
        }

        @Override
        public String kind() {
            return "";
        }
    }

    /** One renewal on the server's keep-alive stream. */
    record KeepAlive(long leaseId) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.keepAlive(this);
        }

        @Override
        public String kind() {
            return "LEASE_KEEP_ALIVE";
        }
    }

    /** Opens a watch stream with a watcher of the sentinel key. */
    record WatchOpen(int stream) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.watchOpen(this);
        }

        @Override
        public String kind() {
            return "WATCH_OPEN";
        }
    }

    /** Creates a watcher. The answer is the response with the created flag. */
    record WatchCreate(int stream, WatchCreateRequest request) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.watchCreate(this);
        }

        @Override
        public String kind() {
            return "WATCH_CREATE";
        }
    }

    /**
     * Cancels a watcher. Must follow a {@link WatchSync}: otherwise it is undetermined which events are still
     * delivered. If there is no such watcher, the step waits for no answer, because etcd sends none; the journals would
     * show one.
     */
    record WatchCancel(int stream, long watchId) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.watchCancel(this);
        }

        @Override
        public String kind() {
            return "WATCH_CANCEL";
        }
    }

    /**
     * Requests progress once. The next {@link WatchSync} compares whether an answer with exactly this revision came.
     * Must follow a write, so that late answers to earlier requests cannot be mistaken for it.
     */
    record WatchProgress(int stream, long revision) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.watchProgress(this);
        }

        @Override
        public String kind() {
            return "WATCH_PROGRESS";
        }
    }

    /** Half-closes a watch stream. The answer is how the server ends it. */
    record WatchClose(int stream) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.watchClose(this);
        }

        @Override
        public String kind() {
            return "WATCH_CLOSE";
        }
    }

    /**
     * Writes the sentinel key, waits until every stream has delivered everything up to that write, and compares the
     * journals.
     */
    record WatchSync() implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.watchSync(this);
        }

        @Override
        public String kind() {
            return "WATCH_SYNC";
        }
    }

    /** Starts to observe an election. */
    record ObserveOpen(String name, LeaderRequest request) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.observeOpen(this);
        }

        @Override
        public String kind() {
            return "OBSERVE";
        }
    }

    /** Waits for the next message of an observation, or for its end. */
    record ObserveNext(String name) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.observeNext(this);
        }

        @Override
        public String kind() {
            return "";
        }
    }

    /** Cancels an observation. The answer has the messages that no step has waited for. */
    record ObserveClose(String name) implements Step {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.observeClose(this);
        }

        @Override
        public String kind() {
            return "";
        }
    }

    /** One method for each kind of step. */
    interface Handler<R> {
        R call(Call step);

        R begin(Begin step);

        R finish(Finish step);

        R abandon(Abandon step);

        R awaitCount(AwaitCount step);

        R keepAlive(KeepAlive step);

        R watchOpen(WatchOpen step);

        R watchCreate(WatchCreate step);

        R watchCancel(WatchCancel step);

        R watchProgress(WatchProgress step);

        R watchClose(WatchClose step);

        R watchSync(WatchSync step);

        R observeOpen(ObserveOpen step);

        R observeNext(ObserveNext step);

        R observeClose(ObserveClose step);
    }
}
