package io.mandate.cli.election;

import io.mandate.cli.client.StoreClient;
import io.mandate.cli.connect.ClientLoop;
import io.mandate.cli.console.EtcdSurvey;
import io.mandate.console.store.ShownStore;
import io.mandate.console.store.Survey;
import io.mandate.election.store.LeaseStore;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdStore;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Gives the console access to a Mandate or etcd store.
 *
 * @param only the one group to show; null if the page chooses
 */
record EtcdShownStore(
        EtcdOptions options, Duration timeout, @Nullable Integer only) implements ShownStore {
    private EtcdOptions of(int group) {
        return options.withGroup(only == null ? group : only);
    }

    @Override
    public LeaseStore open(int group) {
        return EtcdStore.connect(of(group), ClientLoop::serve);
    }

    @Override
    public Survey survey(LeaseStore opened, int group) {
        return new EtcdSurvey(opened, new StoreClient(of(group), timeout));
    }

    @Override
    public int groups(LeaseStore opened) {
        return only == null ? Groups.countOf(opened) : 1;
    }

    @Override
    public int homeOf(LeaseStore opened, String name) {
        return only == null ? Groups.homeOf(opened, name) : 0;
    }

    @Override
    public String absenceOf(LeaseStore opened, int group, String name) {
        int groups = Groups.countOf(opened);
        return groups == 1
                ? ShownStore.super.absenceOf(opened, group, name)
                : "Group " + of(group).group() + " has no election or workload '" + name + "', but the store has "
                        + groups + " groups. " + Groups.whereElse(opened, name);
    }
}
