package example.jobs;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.SequenceGenerator;

/** Has no natural key, which would hide a second invoice. On MySQL, each id takes a transaction of its own. */
@Entity
class Invoice {
    @Id
    @GeneratedValue(generator = "invoice_ids")
    @SequenceGenerator(name = "invoice_ids", allocationSize = 1)
    long id;

    int customer;

    static Invoice to(int customer) {
        Invoice invoice = new Invoice();
        invoice.customer = customer;
        return invoice;
    }
}
