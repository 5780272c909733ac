import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.partition.PartitionShare;
import io.mandate.election.partition.Partitions;
import io.mandate.verify.api.Example;

public class MemberOfAWorkload extends Example {
    @Override
    public void run() throws Exception {
// As printed in docs/guides/partitions.md:
try (PartitionShare share = Partitions.of(store, "orders", 256).member("host-7").join(partition -> {
    while (!partition.drainRequested().isDone()) {
        // the next piece of work of partition.index(), written through a guard with partition.term()
    }
})) {
    // a member until this block ends; closing hands everything over and waits for the work to return
}
// End of the printed text.
        assertThat(Partitions.control(store, "orders").state(false).get().members()).isEmpty();
    }
}
