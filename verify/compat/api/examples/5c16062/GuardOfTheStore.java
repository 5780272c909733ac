import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.election.store.Entry;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.store.etcd.StoreGuard;
import io.mandate.store.etcd.StoreWrite;
import io.mandate.verify.api.Example;

public class GuardOfTheStore extends Example {
    @Override
    public void run() throws Exception {
        try (EtcdStore other = EtcdStore.connect(endpoint)) {
            other.compareAndSet("shop/stock/apples", 0, "42", 0).get();
        }
// As printed in docs/guides/guard-store.md:
EtcdStore store = EtcdStore.connect("http://10.0.0.1:2379");
StoreGuard guard = StoreGuard.on(store, "shop/stock");

try (Election election = Election.on(store).name("stock-keeper").join()) {
    election.whileLeading(term -> {
        Entry apples = guard.read("shop/stock/apples").orElseThrow();
        StoreWrite written = guard.write(term, changes -> changes
                .expect("shop/stock/apples", apples.version())          // a conflict, if anybody changed it
                .put("shop/stock/apples", "41")
                .put("shop/stock/sold/4711", "1"));
        if (written instanceof StoreWrite.Conflict) { … }               // read again
    });
}
// End of the printed text.
        try (store) {
            assertThat(guard.read("shop/stock/apples").orElseThrow().value()).isEqualTo("41");
        }
    }
}
