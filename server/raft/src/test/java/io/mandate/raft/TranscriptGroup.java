package io.mandate.raft;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The members of a transcript, and the network between them: each message takes a millisecond. */
final class TranscriptGroup {
    private static final long MILLIS = 1_000_000;

    private record Arrival(long millis, long sequence, Message message) implements Comparable<Arrival> {
        @Override
        public int compareTo(Arrival other) {
            return millis == other.millis ? Long.compare(sequence, other.sequence) : Long.compare(millis, other.millis);
        }
    }

    private final Consumer<String> output;
    private final Map<Long, TranscriptMember> members = new TreeMap<>();
    private final PriorityQueue<Arrival> arrivals = new PriorityQueue<>();
    private long millis;
    private long messages;
    private boolean hidesHeartbeats;

    TranscriptGroup(Consumer<String> output) {
        this.output = output;
    }

    void begin(List<Long> voters) {
        Configuration configuration = new Configuration(voters, List.of());
        voters.forEach(voter -> member(voter).start(configuration));
    }

    TranscriptMember member(long id) {
        return members.computeIfAbsent(id, added -> new TranscriptMember(id, this));
    }

    void hideHeartbeats() {
        hidesHeartbeats = true;
    }

    long nowNanos() {
        return millis * MILLIS;
    }

    void tell(long member, String what) {
        output.accept(String.format("%6d  %d %s", millis, member, what));
    }

    void send(Message message) {
        if (!(message instanceof Message.RollbackCheck) && !(hidesHeartbeats && isHeartbeat(message))) {
            tell(message.from(), "-> " + message.to() + " " + text(message));
        }
        if (!member(message.from()).isCutOff()) {
            arrivals.add(new Arrival(millis + 1, messages++, message));
        }
    }

    private static boolean isHeartbeat(Message message) {
        return (message instanceof Message.AppendRequest request
                        && request.entries().isEmpty())
                || (message instanceof Message.AppendResponse response
                        && response.requestedIndex() == response.matchIndex());
    }

    /** A message without what is the same in all: sender and receiver. */
    private static String text(Message message) {
        return message.toString()
                .replaceFirst("\\[from=\\d+, to=\\d+, ", "[")
                .replaceFirst("nonce=-?\\d+, ", "")
                .replace("[response=AppendResponse[", "[[")
                .replace("committedIndex=", "commit=")
                .replace("Snapshot[", "[");
    }

    /** A member dies, and the others notice that its port is closed. */
    void kill(TranscriptMember dead) {
        dead.die();
        members.values().forEach(member -> member.act(core -> core.died(dead.id())));
    }

    /** A member starts again, and the others notice that it has connected. */
    void restart(TranscriptMember dead) {
        dead.restart();
        members.values().stream()
                .filter(member -> member != dead)
                .forEach(member -> member.act(core -> core.connected(dead.id())));
    }

    void run(long duration) {
        long end = millis + duration;
        while (millis < end) {
            millis++;
            while (!arrivals.isEmpty() && arrivals.element().millis() <= millis) {
                Message message = arrivals.remove().message();
                Objects.requireNonNull(members.get(message.to())).receive(message);
            }
            members.values().forEach(TranscriptMember::iterate);
        }
    }
}
