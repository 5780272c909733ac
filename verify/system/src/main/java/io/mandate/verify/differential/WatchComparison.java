package io.mandate.verify.differential;

import com.google.protobuf.Message;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.verify.differential.server.WatchJournal;
import io.mandate.verify.differential.source.Model;
import io.mandate.verify.differential.step.StepAnswer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares what the watchers of both servers received up to one step, for each stream. A stream that only one server
 * has is a difference. Confined to the thread of its run.
 */
final class WatchComparison {
    private static final String NO_STREAM = "no such stream";

    private final int stepNumber;
    private final Model model;
    private final RunReport report;

    WatchComparison(int stepNumber, Model model, RunReport report) {
        this.stepNumber = stepNumber;
        this.model = model;
        this.report = report;
    }

    void compare(Map<Integer, WatchJournal.Drained> left, Map<Integer, WatchJournal.Drained> right) {
        Set<Integer> streams = new TreeSet<>(left.keySet());
        streams.addAll(right.keySet());
        for (int stream : streams) {
            WatchJournal.Drained leftReceived = left.get(stream);
            WatchJournal.Drained rightReceived = right.get(stream);
            if (leftReceived == null || rightReceived == null) {
                report.difference(new Difference(
                        stepNumber, "watch stream " + stream, presence(leftReceived), presence(rightReceived)));
            } else {
                compareStream(stream, leftReceived, rightReceived);
            }
        }
    }

    private static String presence(WatchJournal.@Nullable Drained received) {
        return received == null
                ? NO_STREAM
                : "messages for watchers " + received.messagesById().keySet();
    }

    private void compareStream(int stream, WatchJournal.Drained leftReceived, WatchJournal.Drained rightReceived) {
        reportViolations("left", stream, leftReceived.violations());
        reportViolations("right", stream, rightReceived.violations());
        report.fragments(Math.min(leftReceived.fragments(), rightReceived.fragments()));
        Set<Long> watchIds = new TreeSet<>(leftReceived.messagesById().keySet());
        watchIds.addAll(rightReceived.messagesById().keySet());
        for (long watchId : watchIds) {
            List<Message> leftMessages = leftReceived.messagesById().getOrDefault(watchId, List.of());
            List<Message> rightMessages = rightReceived.messagesById().getOrDefault(watchId, List.of());
            report.events(leftMessages.size());
            if (!leftMessages.equals(rightMessages)) {
                reportMessages(stream, watchId, leftMessages, rightMessages);
            }
            leftMessages.stream()
                    .filter(message -> message instanceof WatchResponse response && response.getCanceled())
                    .forEach(end -> model.watcherEnded(stream, watchId));
        }
    }

    private void reportViolations(String side, int stream, List<String> violations) {
        for (String violation : violations) {
            report.difference(new Difference(
                    stepNumber,
                    "watch stream " + stream + " of the " + side + " server violated a guarantee",
                    violation,
                    violation));
        }
    }

    /** Reports the messages from the first difference on. */
    private void reportMessages(int stream, long watchId, List<Message> leftMessages, List<Message> rightMessages) {
        int equal = 0;
        while (equal < Math.min(leftMessages.size(), rightMessages.size())
                && leftMessages.get(equal).equals(rightMessages.get(equal))) {
            equal++;
        }
        report.difference(new Difference(
                stepNumber,
                "messages to watcher " + watchId + " of stream " + stream + " after " + equal
                        + " equal ones since the last WATCH_SYNC",
                printOne(leftMessages, equal),
                printOne(rightMessages, equal)));
    }

    private static String printOne(List<Message> messages, int index) {
        return index < messages.size()
                ? "{" + StepAnswer.print(messages.get(index)) + "} and " + (messages.size() - index - 1) + " more"
                : "nothing";
    }
}
