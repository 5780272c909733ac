package io.mandate.structure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DependenciesTest {
    private final Dependencies dependencies = new Dependencies();

    private void add(String... arrows) {
        for (String arrow : arrows) {
            String[] ends = arrow.split(" ", 2);
            dependencies.add(ends[0]);
            dependencies.add(ends[1]);
            dependencies.add(ends[0], ends[1]);
        }
    }

    @Test
    void anArrowThatALongerWayReplacesIsNotDrawn() {
        add("a b", "b c", "a c", "a a");
        assertThat(dependencies.runningBack()).isEmpty();
        assertThat(dependencies.drawn()).containsExactly(new Arrow("a", "b"), new Arrow("b", "c"));
    }

    @Test
    void aCycleIsOpenedWhereTheFewestArrowsRunBack() {
        add("a b", "b c", "c d", "d a", "a c", "b d", "x a");
        assertThat(dependencies.runningBack()).containsExactly(new Arrow("d", "a"));
        assertThat(dependencies.drawn())
                .containsExactly(new Arrow("a", "b"), new Arrow("b", "c"), new Arrow("c", "d"), new Arrow("x", "a"));
    }

    @Test
    void cyclesThatShareAPartAreOne() {
        add("a b", "b a", "b c", "c b", "c d", "d e", "e d", "e f");
        assertThat(dependencies.cycles()).containsExactly(List.of("a", "b", "c"), List.of("d", "e"));
    }

    @Test
    void ofTwoArrowsTheOneWithFewerDependenciesRunsBack() {
        add("a b", "b a", "b a");
        assertThat(dependencies.runningBack()).containsExactly(new Arrow("a", "b"));
    }
}
