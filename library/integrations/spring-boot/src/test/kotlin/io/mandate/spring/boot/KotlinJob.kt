package io.mandate.spring.boot

import io.mandate.election.job.SessionGuard
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.withContext
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.scheduling.annotation.Scheduled

class KotlinJob {
    @Scheduled(fixedDelayString = "P1D")
    @LeaderOnly
    fun run() = check(SessionGuard.isActive())
}

open class KotlinSuspendingJob(
    private val jdbc: JdbcTemplate,
    private val wait: Runnable,
) {
    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly
    open suspend fun run() {
        withContext(Dispatchers.IO) {
            check(SessionGuard.isActive()) { "the guard has stayed behind" }
            wait.run()
            jdbc.update("INSERT INTO invoice VALUES ('late')")
        }
        error("after the suspension")
    }
}
