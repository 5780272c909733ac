package io.mandate.cli;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.partition.PartitionMembership;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.spi.StoredElections;
import io.mandate.store.etcd.EtcdStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Scripts rely on these lines. A change other than a new last field belongs in CHANGELOG.md. */
@Tag("integration")
@Timeout(180)
class OutputFormatsTest {
    /**
     * Each command, and each line that it prints: as JSON, and in the simple format with bars for tabs. A star stands
     * for what differs from run to run, and a single quote for a double one.
     */
    private static final String TRANSCRIPT = """
            $ put k v AT
            {'revision':2,'revisionString':'2'}
            2
            $ get k AT
            {'key':'k','value':'v','createRevision':2,'modRevision':2,'version':1,'createRevisionString':'2',\
            'modRevisionString':'2','versionString':'1'}
            k|v|2|2|1|-
            $ get k --count AT
            {'count':1}
            1
            $ cas k a\tb --version 1 AT
            {'swapped':true,'revision':3,'revisionString':'3'}
            true|3|-|-|-|-|-|-
            $ cas k w --absent AT
            {'swapped':false,'revision':3,'present':{'key':'k','value':'a\\tb','createRevision':2,'modRevision':3,\
            'version':2,'createRevisionString':'2','modRevisionString':'3','versionString':'2'},'revisionString':'3'}
            false|3|k|base64:YQli|2|3|2|-
            $ watch k --rev 2 --events 1 AT
            {'type':'PUT','kv':{'key':'k','value':'v','createRevision':2,'modRevision':2,'version':1,\
            'createRevisionString':'2','modRevisionString':'2','versionString':'1'}}
            PUT|k|v|2|2|1|-
            $ copy --from URL --to OTHER --until-level
            {'revision':3,'copied':1,'leftOut':0,'revisionString':'3'}
            3|1|0
            $ del k AT
            {'deleted':1,'revision':4,'revisionString':'4'}
            1|4
            $ lease grant 600s AT
            {'lease':'*','ttlMillis':600000}
            *|600000
            $ lease list AT
            {'lease':'*'}
            *
            $ lease ttl ab AT
            {'lease':'ab','ttlMillis':0,'keys':[]}
            ab|0|[]
            $ member list AT
            {'member':'*','name':'only','role':'voter','peerUrls':'http://*','clientUrls':'http://*'}
            *|only|voter|http://*|http://*
            $ status AT --endpoints 127.0.0.1:1
            {'endpoint':'*','member':'*','role':'leader','term':*,'revision':4,'applied':*,'dataBytes':*,'errors':'',\
            'revisionString':'4'}
            *|-|*|leader|*|4|*|*|
            {'endpoint':'127.0.0.1:1','error':'UNAVAILABLE'}
            127.0.0.1:1|-|-|-|-|-|-|-|UNAVAILABLE
            $ role add r AT
            {'done':'role r added'}
            role r added
            $ role list AT
            {'role':'r'}
            r
            $ auth status AT
            {'enabled':false,'revision':*,'revisionString':'*'}
            false|*
            $ snapshot save DIR/saved AT
            {'saved':'*/saved','bytes':*,'from':'*'}
            */saved|*|*
            $ snapshot status DIR/saved
            {'taken':'*Z','cluster':'*','group':0,'revision':4,'hash':*,'keys':0,'leases':1,'users':0,\
            'sizeBytes':*,'heapMegabytes':128,'revisionString':'4'}
            *Z|*|0|4|*|0|1|0|*|128
            $ snapshot restore DIR/saved --data-dir DIR/new
            {'taken':'*Z','cluster':'*','name':'default','dataDir':'*/new','initialCluster':'default=*',\
            'initialClusterToken':'*','groups':1,'heapMegabytes':128}
            *Z|*|default|*/new|default=*|*|1|128
            $ leader e AT
            {'election':'e'}
            e|-|-
            $ store check etcd://HOST --timeout 30s
            {'store':'*','expiry':'store','ttlMillisMin':100,'readMillis':*,'writeMillis':*,'requestsPerSecond':1.9,\
            'electable':true}
            *|store|100|*|*|1.9|true|-
            $ store check etcd://HOST --timeout 30s --ttl 1ms
            {'store':'*','expiry':'store','ttlMillisMin':100,'electable':false,'reason':'*'}
            *|store|100|-|-|-|false|*
            """;

    private static final String WITH_CANDIDATES = """
            $ leader e AT
            {'election':'e','leader':'ada','token':*,'tokenString':'*'}
            e|ada|*
            $ history e AT
            {'token':*,'candidate':'ada','from':'*Z','tokenString':'*'}
            *|ada|*Z|-|-
            $ partitions w --all AT
            {'kind':'member','member':'ada','weight':1,'planned':1,'owned':1,'draining':false,'labels':{'a':'b'}}
            member|ada|-|1|-|1|1|false|{'a':'b'}
            {'kind':'partition','partition':0,'owner':'ada','plannedOwner':'ada','token':*,'since':'*Z',\
            'tokenString':'*'}
            partition|0|ada|ada|*|*Z|-
            {'kind':'workload','workload':'w','partitions':1,'owned':1,'moving':0,'members':1,'paused':false}
            workload|w|1|1|0|1|false
            $ drain ada --of w AT
            {'workload':'w','member':'ada','draining':true,'owned':1}
            w|ada|true|1
            """;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"json", "simple"})
    @Tag("servers")
    void resultsKeepTheirForm(String format) throws Exception {
        try (OneNode node = OneNode.start(directory);
                OneNode other = OneNode.start(directory.resolve("other"))) {
            check(TRANSCRIPT.replace("OTHER", other.url()).replace("HOST", node.endpoint()), format, node);
            try (EtcdStore store = EtcdStore.connect(node.url());
                    Election election =
                            Election.on(store).name("e").candidate("ada").join();
                    Leadership leadership = election.lead().get();
                    PartitionMembership member = PartitionedWorkload.of(store, "w", 1)
                            .member("ada")
                            .label("a", "b")
                            .rebalanceDelay(Duration.ofMillis(50))
                            .joinAsync(partition -> partition.drainRequested())) {
                eventually(
                        "both terms are recorded",
                        () -> member.owned().size() == 1
                                && !StoredElections.history(
                                                store, leadership.term().election())
                                        .toCompletableFuture()
                                        .get()
                                        .isEmpty()
                                && PartitionedWorkload.admin(store, "w")
                                        .detailedState()
                                        .get()
                                        .partitions()
                                        .get(0)
                                        .since()
                                        .isPresent());
                check(WITH_CANDIDATES, format, node);
            }
        }
    }

    private void check(String transcript, String format, OneNode node) {
        for (String step : transcript.substring(2).split("\n\\$ ", -1)) {
            List<String> lines = step.lines().toList();
            String line =
                    lines.get(0).replace("AT", "--timeout 30s --endpoints URL").replace("URL", node.url());
            Outcome outcome = Outcome.of(Stream.of((line + " --output " + format).split(" ", -1))
                    .map(word -> word.replace("DIR", directory.toString()))
                    .toArray(String[]::new));
            String expected = lines.stream()
                    .skip(1)
                    .filter(printed -> printed.startsWith("{") == format.equals("json"))
                    .collect(Collectors.joining("\n"));
            assertThat(String.join("\n", outcome.out()))
                    .as("%s: %s", line, outcome.err())
                    .matches(Pattern.quote(expected.replace('\'', '"').replace('|', '\t'))
                            .replace("*", "\\E[^\"\t\n]+\\Q"));
        }
    }

    @Test
    void everyCommandWithAResultHasTheOption() {
        assertThat(leaves(Main.commandLine())
                        .filter(command -> !command.usageMessage().hidden() && command.findOption("--output") == null)
                        .map(CommandSpec::name))
                .containsExactlyInAnyOrder(
                        "demo",
                        "dev",
                        "server",
                        "prepare",
                        "console",
                        "run",
                        "completion",
                        "enforce",
                        "functions",
                        "purge",
                        "read");
    }

    private static Stream<CommandSpec> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec())
                : command.getSubcommands().values().stream().flatMap(OutputFormatsTest::leaves);
    }
}
