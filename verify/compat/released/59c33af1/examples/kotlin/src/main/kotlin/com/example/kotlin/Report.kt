package com.example.kotlin

import io.mandate.election.Election
import io.mandate.election.guard.file.FileGuard
import io.mandate.store.etcd.EtcdStore
import java.nio.file.Path

/** Writes a report on one of the hosts that run it: `ReportKt STORE-URL FILE`. */
fun main(arguments: Array<String>) {
    val file = FileGuard.at(Path.of(arguments[1]))
    EtcdStore.connect(arguments[0]).use { store ->
        Election.on(store).name("report").join().use { election ->
            val report = election.whileLeading { term ->
                file.once(term, "report-2026-11") { draft ->
                    draft.write("All is well.\n")
                    "report-2026-11, written with fencing token ${term.token()}"
                }
            }
            println(report)
        }
    }
}
