package com.example.report;

import io.mandate.election.Election;
import io.mandate.election.guard.file.FileGuard;
import io.mandate.store.etcd.EtcdStore;
import java.nio.file.Path;

/** Writes a report on one of the hosts that run it: {@code Report STORE-URL FILE}. */
public final class Report {
    private Report() {}

    public static void main(String[] arguments) throws InterruptedException {
        FileGuard file = FileGuard.at(Path.of(arguments[1]));
        try (EtcdStore store = EtcdStore.connect(arguments[0]);
                Election election = Election.on(store).name("report").join()) {
            String report = election.whileLeading(term -> file.once(term, "report-2026-11", draft -> {
                draft.write("All is well.\n");
                return "report-2026-11, written with fencing token " + term.token();
            }));
            System.out.println(report);
        }
    }
}
