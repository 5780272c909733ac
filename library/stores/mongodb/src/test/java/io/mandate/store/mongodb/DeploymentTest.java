package io.mandate.store.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.bson.Document;
import org.junit.jupiter.api.Test;

class DeploymentTest {
    private static final String SET = "{setName: 'rs', hosts: ['a', 'b', 'c']}";

    private static List<String> weaknesses(String hello, String configuration, boolean direct) {
        return Deployment.weaknesses("the store", Document.parse(hello), Document.parse(configuration), direct);
    }

    @Test
    void aReplicaSetAndARouterAreAccepted() {
        assertThat(weaknesses(SET, "{writeConcernMajorityJournalDefault: true}", false))
                .isEmpty();
        assertThat(weaknesses("{setName: 'rs', hosts: ['a']}", "{}", true)).isEmpty();
        assertThat(weaknesses("{msg: 'isdbgrid'}", "{}", true)).isEmpty();
    }

    @Test
    void aStandaloneServerAndAMajorityWithoutJournalsAreRefused() {
        assertThatThrownBy(() -> weaknesses("{isWritablePrimary: true}", "{}", true))
                .hasMessageContaining("--replSet");
        assertThatThrownBy(() -> weaknesses(SET, "{writeConcernMajorityJournalDefault: false}", false))
                .hasMessageContaining("rs.reconfig()");
    }

    @Test
    void anArbiterAndAClientOfOneMemberAreNamed() {
        assertThat(weaknesses("{setName: 'rs', hosts: ['a', 'b'], arbiters: ['c']}", "{}", false))
                .singleElement()
                .asString()
                .contains("arbiter");
        assertThat(weaknesses(SET, "{}", true)).singleElement().asString().contains("replicaSet=rs");
    }
}
