package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.Election;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.ScheduleHealth;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.ApplicationCandidate;
import io.mandate.spring.boot.ApplicationCandidates;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/** The actuator endpoint {@code mandate}: who leads, and what the jobs wait for. */
@Endpoint(id = "mandate", defaultAccess = Access.READ_ONLY)
public final class MandateEndpoint {
    private final LeaseStore store;
    private final ApplicationCandidates candidates;

    MandateEndpoint(LeaseStore store, ApplicationCandidates candidates) {
        this.store = store;
        this.candidates = candidates;
    }

    /** The store and the elections. Also answers while the store does not. */
    @ReadOperation
    public Map<String, Object> elections() {
        Map<String, Object> elections = new TreeMap<>();
        candidates
                .all()
                .forEach(candidate -> candidate
                        .election()
                        .ifPresent(
                                election -> elections.put(election.name(), describe(election, candidate.schedules()))));
        return new TreeMap<>(Map.of("store", store.guarantees().store(), "elections", elections));
    }

    private static Map<String, Object> describe(Election election, List<LeaderSchedule> schedules) {
        Map<String, Object> report = new ConcurrentSkipListMap<>();
        report.put("candidate", election.candidate());
        report.put("state", election.health().state().name());
        report.put(
                "jobs",
                schedules.stream()
                        .collect(Collectors.toMap(LeaderSchedule::name, schedule -> describe(schedule.health()))));
        StoreHealth.await(
                election.leader()
                        .thenAccept(first -> first.ifPresent(leader -> {
                            report.put("leader", leader.candidate());
                            report.put("token", leader.token());
                            // JavaScript and jq 1.6 round numbers above 2^53, as the tokens of Kubernetes are.
                            report.put("tokenString", Long.toString(leader.token()));
                        })),
                report);
        return report;
    }

    private static Map<String, Object> describe(ScheduleHealth job) {
        return new TreeMap<>(
                Map.of("state", job.state().name(), "waitsFor", job.waitsFor(), "runFailure", job.runFailure()));
    }

    /**
     * Hands over, and campaigns again behind the others. Needs {@code management.endpoint.mandate.access=unrestricted}.
     */
    @WriteOperation
    public void resign(String election) {
        List<String> known =
                candidates.all().stream().map(ApplicationCandidate::name).toList();
        if (!known.contains(election)) {
            String reason = "'" + election + "' is none of the elections " + known;
            throw new InvalidEndpointRequestException(reason, reason);
        }
        candidates.in(election).election().ifPresent(Election::resign);
    }
}
