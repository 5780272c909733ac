package io.mandate.spring.boot

import io.mandate.election.job.Pieces
import org.springframework.jdbc.core.JdbcTemplate

class KotlinBilling(private val jdbc: JdbcTemplate) {
    @GuardedJob(name = "bill", fixedDelay = "1d", initialDelay = "0s")
    fun bill(pieces: Pieces) {
        for (name in listOf("anna", "ben")) {
            pieces.once(name) { jdbc.update("INSERT INTO invoice VALUES (?)", name) }
        }
    }
}
