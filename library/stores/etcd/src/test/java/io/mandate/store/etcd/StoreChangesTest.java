package io.mandate.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class StoreChangesTest {
    private final StoreChanges changes = new StoreChanges();

    @Test
    void textThatUtf8CannotExpressIsRefusedRatherThanChanged() {
        for (Runnable change : new Runnable[] {
            () -> changes.put("k\ud800", "1"),
            () -> changes.put("k\ud800", new byte[1]),
            () -> changes.put("k", "1\udc00"),
            () -> changes.delete("k\ud800"),
            () -> changes.expect("k\ud800", 0)
        }) {
            assertThatIllegalArgumentException().isThrownBy(change::run).withMessageContaining("surrogate");
        }
        assertThat(changes.operations()).isEmpty();
        changes.put("k\ud83d\ude00", "\ud83d\ude00");
    }

    @Test
    void aKeyThatIsChangedTwiceIsNamed() {
        changes.put("a", "1").delete("b").delete("b").put("c", "1").expect("a", 0);
        for (Runnable second :
                new Runnable[] {() -> changes.put("a", "2"), () -> changes.delete("a"), () -> changes.put("b", "2")}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(second::run)
                    .withMessageMatching("the key '[ab]' is changed twice in one write.*");
        }
        assertThat(changes.operations()).hasSize(4);
    }
}
