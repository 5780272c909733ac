package example.stack;

import java.util.List;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Query;

interface Purchases extends JpaRepository<Purchase, Long> {
    @Query(
            nativeQuery = true,
            value = "SELECT * FROM purchase WHERE id NOT IN (SELECT purchase FROM done WHERE job = ?1)")
    List<Purchase> openFor(String job);
}
