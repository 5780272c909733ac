package io.mandate.spring.boot

import io.mandate.election.Run
import io.mandate.election.Term
import java.util.concurrent.CompletableFuture
import java.util.concurrent.CountDownLatch
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.GlobalScope
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.future.future
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.slf4j.MDC
import reactor.core.publisher.Mono

/** Work that finds its term on another thread, and then waits to be cancelled. */
class EndlessCoroutine {
    val term = CompletableFuture<Term>()
    val cancelled = CountDownLatch(1)

    suspend fun run() {
        try {
            term.complete(withContext(Dispatchers.IO) { CurrentTerm.get() })
            awaitCancellation()
        } finally {
            cancelled.countDown()
        }
    }
}

open class SuspendingJob {
    val work = EndlessCoroutine()

    @LeaderScheduled(fixedRate = "100ms")
    suspend fun run(term: Term) {
        check(term === CurrentTerm.get())
        work.run()
    }
}

open class LoggingJob {
    val seen = CompletableFuture<Pair<Run, Map<String, String>?>>()

    @LeaderScheduled(name = "bill", fixedRate = "100ms")
    suspend fun run(run: Run) {
        seen.complete(run to withContext(Dispatchers.IO) { MDC.getCopyOfContextMap() })
    }
}

open class SuspendingMethods {
    @LeaderOnly
    open suspend fun lead(work: EndlessCoroutine) = work.run()

    @WithLock(name = "order", key = "#id")
    open suspend fun lock(id: Int, again: SuspendingMethods?): List<Term> =
        withContext(Dispatchers.IO) { listOf(CurrentTerm.get()) + again?.lock(id, null).orEmpty() }

    @LeaderOnly
    open fun numbers(): Flow<Int> = flow { emit(1) }
}

/** Calls the methods from coroutines, for a test in Java. */
@OptIn(kotlinx.coroutines.DelicateCoroutinesApi::class)
class CoroutineCalls(private val methods: SuspendingMethods) {
    fun lead(work: EndlessCoroutine): CompletableFuture<*> = GlobalScope.future { methods.lead(work) }

    fun lockTwice(id: Int): CompletableFuture<List<Term>> = GlobalScope.future { methods.lock(id, methods) }

    fun lockInReactor(id: Int): Mono<List<Term>> = mono { methods.lock(id, methods) }

    fun lockBlocking(id: Int): List<Term> = runBlocking { methods.lock(id, null) }

    fun firstNumber(): CompletableFuture<Int> = GlobalScope.future { methods.numbers().first() }
}
