package io.mandate.verify.nemesis.worker;

import io.mandate.election.Election;
import io.mandate.election.ElectionMove;
import io.mandate.election.store.LeaseStore;
import javax.sql.DataSource;

/**
 * The step that an instance takes before it joins. It has a class of its own because the faulty library cannot link it.
 *
 * @param from the place of the deployment before; the same place after a store was emptied or put back
 */
public record Move(String name, Place from) {
    void make(Place to, LeaseStore target, DataSource database) throws InterruptedException {
        ElectionMove move = Election.on(target).name(to.election()).move(name).formerName(from.election());
        if (from.store().equals(to.store())) {
            move.run();
            return;
        }
        try (LeaseStore source = from.open(database)) {
            move.from(source).run();
        }
    }
}
