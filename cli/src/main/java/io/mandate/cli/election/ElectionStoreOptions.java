package io.mandate.cli.election;

import io.mandate.cli.connect.ClientLoop;
import io.mandate.cli.connect.EndpointOptions;
import io.mandate.cli.connect.StoreAddress;
import io.mandate.cli.console.ConsoleServer;
import io.mandate.cli.exit.SettingException;
import io.mandate.console.store.ShownStore;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that name the store of elections. */
final class ElectionStoreOptions {
    @Mixin
    private EndpointOptions endpoints;

    @Mixin
    private RequestTimeout timeout;

    @Option(
            names = "--group",
            paramLabel = "N",
            description = "The Raft group, in a store with several (default: derived from the election's name).")
    @Nullable
    Integer group;

    /** Connects to the store of the named election. An invalid name is refused before connecting. */
    OpenStore open(String election) {
        Optional<String> other = endpoints.otherStore();
        return other.isPresent() ? openOther(other.get(), election) : openGroup(election);
    }

    /**
     * Returns the store for a console. An invalid address is refused at once, but an unreachable store is not, because
     * the page retries.
     */
    ShownStore shown(List<String> names) {
        Optional<String> other = endpoints.otherStore();
        try {
            names.forEach(StoredElections::requireName);
            if (other.isEmpty()) {
                EtcdOptions options = endpoints.options().withRequestTimeout(timeout.duration);
                return new EtcdShownStore(group == null ? options : options.withGroup(group), timeout.duration, group);
            }
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
        ShownStore shown = onlyGroup -> openOther(other.get()).store();
        try (LeaseStore store = shown.open(0)) {
            ConsoleServer.requireShowable(store, names);
        } catch (StoreException away) {
            System.err.println("mandate: " + away.getMessage() + "; the page tries again");
        }
        return shown;
    }

    /** What to append to a message that says that the store has nothing of this election. */
    String afterAbsence(OpenStore open, String election) {
        return Groups.afterAbsence(open.store(), election, group);
    }

    Duration timeout() {
        return timeout.duration;
    }

    /**
     * Warns that a login from the command line does not reach the child command. The password is left out of
     * {@code MANDATE_STORE}, because the child may put that among its arguments, which every user can read.
     */
    void tellIfLoginIsNotPassedOn() {
        if (endpoints.isLoginGiven()) {
            System.err.println("mandate: --user and --password do not reach the command; if it must log in, set"
                    + " MANDATE_USER and MANDATE_PASSWORD, or put user and password-file into the address");
        }
    }

    /**
     * Returns the options that another {@code mandate} process needs, with {@link #variables}, to open the same store.
     */
    List<String> arguments() {
        String ofTimeout = "--timeout=" + timeout.duration.toMillis() + "ms";
        return group == null ? List.of(ofTimeout) : List.of(ofTimeout, "--group=" + group);
    }

    /** Returns the environment variables for that other process. They may hold a password. */
    Map<String, String> variables(OpenStore open) {
        Map<String, String> variables = new HashMap<>(endpoints.login());
        variables.put("MANDATE_STORE", open.addresses());
        variables.put("MANDATE_DISCOVERY_SRV", "");
        return variables;
    }

    private OpenStore openOther(String address, String election) {
        try {
            StoredElections.requireName(election);
        } catch (IllegalArgumentException refused) {
            throw new SettingException("--store: " + refused.getMessage());
        }
        return openOther(address);
    }

    private OpenStore openOther(String address) {
        if (group != null) {
            throw new SettingException("--group " + group + ": only a store of Mandate has groups; omit it");
        }
        try {
            LeaseStore store = StoreAddress.open(address, timeout.duration);
            return new OpenStore(timeout.appliedTo(store), address);
        } catch (IllegalArgumentException refused) {
            throw new SettingException("--store: " + refused.getMessage());
        }
    }

    private OpenStore openGroup(String election) {
        EndpointOptions.Access access;
        EtcdOptions options;
        try {
            StoredElections.requireName(election);
            access = endpoints.access();
            EtcdOptions any = access.options().withRequestTimeout(timeout.duration);
            options = group == null ? any : any.withGroup(group);
        } catch (IllegalArgumentException refused) {
            throw new SettingException(String.valueOf(refused.getMessage()));
        }
        EtcdStore connected;
        try {
            connected = group == null
                    ? EtcdStore.connectFor(election, options, ClientLoop::serve)
                    : EtcdStore.connect(options, ClientLoop::serve);
        } catch (IllegalArgumentException unusable) {
            throw new SettingException(String.valueOf(unusable.getMessage()));
        } catch (StoreException unreachable) {
            throw endpoints.areDefault()
                    ? new StoreException(
                            unreachable.getMessage() + " 'mandate dev' starts one there, --endpoints names another",
                            unreachable)
                    : unreachable;
        }
        return new OpenStore(timeout.appliedTo(connected), access.address());
    }
}
