package example.stack;

import java.security.Principal;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

/** The shop's requests. Their answers do not depend on the instance. */
@RestController
class Counter {
    private final Purchases purchases;
    private final Supplies supplies;
    private final Archive archive;

    Counter(Purchases purchases, Supplies supplies, Archive archive) {
        this.purchases = purchases;
        this.supplies = supplies;
        this.archive = archive;
    }

    @PutMapping("/purchases/{id}/{item}")
    String buy(@PathVariable long id, @PathVariable String item, Principal user) {
        Purchase purchase = new Purchase();
        purchase.id = id;
        purchase.item = item;
        purchases.save(purchase);
        return user.getName() + " has bought " + item + " after " + supplies.reserve(new AtomicInteger())
                + " attempts; its price is cached: " + supplies.priceTag(item).equals(supplies.priceTag(item));
    }

    @GetMapping("/summary")
    String summary() {
        return purchases.count() + " purchases, archived after " + archive.getDays() + " days";
    }

    @Component
    static class Supplies {
        @Retryable(delay = 1)
        public int reserve(AtomicInteger attempts) {
            if (attempts.incrementAndGet() < 3) {
                throw new IllegalStateException("the warehouse is busy");
            }
            return attempts.get();
        }

        @Cacheable("prices")
        public String priceTag(String item) {
            return item + UUID.randomUUID();
        }
    }
}
