package example.programs;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity(name = "customer")
class Customer {
    @Id
    int id;

    String secret = "";
}
