package io.mandate.verify.programs;

import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.LeadershipGainedEvent;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;

/** Instances of one application differ in their properties, which decide who leads and whether an instance starts. */
@EnableAutoConfiguration
class SpringInstances {
    private static final BlockingQueue<String> LEADERS = new LinkedBlockingQueue<>();

    public static void main(String[] args) throws Exception {
        String url = args[0];
        try (LeaseStore store = Programs.open(url)) {
            List<String> names = List.of("spare", "main", "standby");
            String order =
                    Programs.succession(store, names, name -> site(url, name).run(), LEADERS);
            System.out.println(names + " lead in the order " + order);
        }

        for (String property : List.of("mandate.drain-timeout=30000", "mandate.drain-timeout=30", "mandate.tll=5s")) {
            try {
                site(url, "spare").properties(property).run().close();
                System.out.println(property + " starts");
            } catch (RuntimeException refused) {
                Throwable cause = NestedExceptionUtils.getMostSpecificCause(refused);
                System.out.println(
                        property + " is refused by " + cause.getClass().getSimpleName());
            }
        }
    }

    /** The site "main" has the highest priority, and "standby" has one more listener than the others. */
    private static SpringApplicationBuilder site(String url, String name) {
        SpringApplicationBuilder site = Applications.shop(url, SpringInstances.class)
                .properties("mandate.candidate=" + name, "mandate.priority=" + (name.equals("main") ? 100 : 0))
                .properties("spring.datasource.hikari.minimum-idle=1");
        return name.equals("standby") ? site.sources(Pager.class) : site;
    }

    @EventListener
    public void gained(LeadershipGainedEvent event) {
        LEADERS.add(event.term().candidate());
    }

    static class Pager {
        @EventListener(LeadershipGainedEvent.class)
        public void page() {
            System.out.println("the standby site pages its operator");
        }
    }
}
