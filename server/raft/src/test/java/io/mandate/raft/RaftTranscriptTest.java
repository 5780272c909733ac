package io.mandate.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The core does exactly what the transcripts say. A transcript has comments ({@code #}), commands ({@code >}) and,
 * below each command, what the members then do, with the time in milliseconds: what they send (-&gt;), write and
 * commit. Rollback checks are sent but not shown. To write the files anew after a deliberate change: {@code mvn -pl
 * server/raft test -Dtest=RaftTranscriptTest -Dtranscripts.rewrite=true}, and read the difference.
 *
 * <pre>
 * voters 1 2 3             a group begins
 * N joins                  a member that must be added
 * N proposes TEXT          a command, on the leader
 * N reads                  a linearizable read
 * N dies, starts           its process ends, with everything that was not written; it begins again
 * N loses its log          while it is dead, as if its disk was replaced by an old copy
 * N loses its last entry   while it is dead, by a power failure or by damage
 * N gives up M             the operator says that the disk of M is lost
 * N is cut off, is back    it neither receives nor reaches anybody, or does again
 * N adds M, removes M      a voter, on the leader
 * N hands over to M        the leadership
 * N compacts               drops what is committed from its log
 * hide heartbeats          from now on, and their answers
 * run MILLIS               time passes
 * </pre>
 */
class RaftTranscriptTest {
    private static final Path FILES = Path.of("src", "test", "resources", "transcripts");

    private final StringBuilder output = new StringBuilder();
    private final TranscriptGroup group =
            new TranscriptGroup(line -> output.append(line).append('\n'));

    static Stream<Path> transcripts() throws IOException {
        try (Stream<Path> files = Files.list(FILES)) {
            return files.sorted().toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void theTranscriptMatchesTheCore(Path file) throws IOException {
        String expected = Files.readString(file);
        for (String line : expected.lines().toList()) {
            if (line.startsWith("#") || line.isBlank()) {
                output.append(line).append('\n');
            } else if (line.startsWith("> ")) {
                output.append(line).append('\n');
                command(List.of(line.substring(2).strip().split(" +", -1)));
            }
        }
        if (Boolean.getBoolean("transcripts.rewrite")) {
            Files.writeString(file, output);
        }
        assertThat(output.toString()).isEqualTo(Files.readString(file));
        assertThat(output).as("a transcript without a leader").contains(" LEADS in term ");
    }

    private void command(List<String> words) {
        switch (words.get(0)) {
            case "voters" ->
                group.begin(words.subList(1, words.size()).stream()
                        .map(Long::valueOf)
                        .toList());
            case "hide" -> group.hideHeartbeats();
            case "run" -> group.run(Long.parseLong(words.get(1)));
            default -> {
                String last = words.getLast();
                TranscriptMember member = group.member(Long.parseLong(words.get(0)));
                switch (words.get(1)) {
                    case "joins" -> member.start(Configuration.EMPTY);
                    case "proposes" -> member.act(core -> core.propose(new Text(last)));
                    case "reads" -> member.act(RaftCore::requestRead);
                    case "dies" -> group.kill(member);
                    case "starts" -> group.restart(member);
                    case "loses" -> {
                        if (last.equals("log")) {
                            member.loseLog();
                        } else {
                            member.loseLastEntry();
                        }
                    }
                    case "gives" -> member.act(core -> core.giveUp(Set.of(Long.parseLong(last))));
                    case "is" -> member.cutOff(last.equals("off"));
                    case "adds" ->
                        member.act(
                                core -> core.changeMembers(core.configuration().withVoter(Long.parseLong(last))));
                    case "removes" ->
                        member.act(
                                core -> core.changeMembers(core.configuration().without(Long.parseLong(last))));
                    case "hands" -> member.act(core -> core.transferLeadership(Long.parseLong(last)));
                    case "compacts" -> member.compact();
                    default -> throw new IllegalArgumentException("unknown command: " + String.join(" ", words));
                }
            }
        }
    }
}
