package example.locks;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import java.util.HashSet;
import java.util.Set;

@Entity
class Account {
    @Id
    int id;

    int balance;

    @ElementCollection(fetch = FetchType.EAGER)
    Set<String> tags = new HashSet<>();
}
