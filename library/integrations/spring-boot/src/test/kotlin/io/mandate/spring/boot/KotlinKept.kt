package io.mandate.spring.boot

import io.mandate.election.job.SessionGuard
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.withContext
import org.springframework.scheduling.annotation.Scheduled

class KotlinKept {
    @Scheduled(fixedDelayString = "P1D")
    @LeaderOnly(guarded = true)
    fun run() = check(SessionGuard.isActive())
}

open class KotlinKeptSuspending {
    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly(guarded = true)
    open suspend fun run() {
        withContext(Dispatchers.IO) { check(SessionGuard.isActive()) { "the guard has stayed behind" } }
        error("after the suspension")
    }
}
