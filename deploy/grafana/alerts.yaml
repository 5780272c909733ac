# Alert rules for nodes, beside etcd's, and for applications: add this file to "rule_files" of Prometheus.
groups:
  - name: mandate-nodes
    rules:
      - alert: MandateNodeHasRepairedItself
        expr: time() - mandate_repair_last_timestamp_seconds < 3600
        annotations:
          summary: "{{ $labels.instance }} has repaired itself ({{ $labels.kind }}): check its disk."
      - alert: MandateNodeIsStalled
        expr: mandate_stalled > 0
        for: 1m
        annotations:
          summary: The disk or a thread of {{ $labels.instance }} makes no progress. The log event stalled names it.
  # A job's gauges are missing for a moment when a partition moves or an instance restarts. The rules look back five
  # minutes to bridge that gap, so an alert ends five minutes after its cause.
  - name: mandate-applications
    rules:
      - alert: MandateJobHasNotRun
        expr: >-
          min by (job, election, name) (last_over_time(mandate_client_job_overdue_seconds[5m])) > 300
          or max by (job, election, name) (last_over_time(mandate_client_job_partition_overdue_seconds[5m])) > 300
        for: 1m
        annotations:
          summary: Job {{ $labels.name }} has been due for more than five minutes, and has not begun.
      - alert: MandateJobHasNotFinished
        expr: >-
          max by (job, election, name) (max_over_time(mandate_client_job_unfinished_seconds[5m]))
          > 900 + 3 * max by (job, election, name) (max_over_time(mandate_client_job_usual_seconds[5m]))
        annotations:
          summary: >-
            A slot of job {{ $labels.name }} should have finished long ago. Look in the console whether its run hangs
            or fails, and fix the cause.
      - alert: MandateJobIsSlow
        expr: max by (job, election, name) (max_over_time(mandate_client_job_slow[5m])) > 0
        annotations:
          summary: >-
            A run of job {{ $labels.name }} takes far longer than usual. The log event scheduled-run-slow says where it
            waits: check that service.
      - alert: MandateJobSkipsSlots
        expr: sum by (job, election, name) (increase(mandate_client_job_skips_total{reason!="paused"}[15m])) > 0
        annotations:
          summary: Slots of job {{ $labels.name }} have not run. The log event schedule-skipped says why.
      - alert: MandateJobFails
        expr: >-
          sum by (job, election, name) (increase(mandate_client_job_failures_total[15m])) > 0
          or max by (job, election, name) (max_over_time(mandate_client_job_failed_slots[5m])) > 0
        annotations:
          summary: >-
            A run of job {{ $labels.name }} has failed, timed out or was aborted. Fix the cause that the console shows.
            If the slot was given up, retry it if the job is guarded, or dismiss it to leave its work undone.
      - alert: MandateJobHasLostPieces
        expr: max by (job, election, name) (max_over_time(mandate_client_job_pieces_undismissed[5m])) > 0
        annotations:
          summary: >-
            Job {{ $labels.name }} may have lost pieces, such as mails, which no retry repeats. The log events
            piece-not-repeated and piece-may-be-lost name them. Ask the receiver what has arrived, and dismiss the slot
            once it has finished.
      # The hour bridges a deployment that stops all instances. The wait includes the five minutes of looking back.
      - alert: MandateJobIsStillPaused
        expr: >-
          (max by (job, election, name) (max_over_time(mandate_client_job_paused_partitions[5m]))
          or max by (job, election, name) (max_over_time(mandate_client_job_paused_partitions[1h]))) > 0
        for: 65m
        annotations:
          summary: >-
            Job {{ $labels.name }} or one of its partitions has been paused for over an hour. Resume it when the reason
            is gone. The slots of the pause are skipped, unless you resume with --catch-up.
      - alert: MandateJobHasNoInstance
        expr: >-
          group by (job, election, name) (last_over_time(mandate_client_job_paused[3d]))
          unless group by (job, election, name) (mandate_client_job_paused)
        for: 5m
        annotations:
          summary: >-
            No instance reports job {{ $labels.name }}. Check that the application runs, reaches its store, and is
            scraped. If the job was removed on purpose, silence this alert for three days.
      - alert: MandateElectionHasNoLeader
        expr: sum by (job, name) (mandate_client_terms_held{kind="election"}) == 0
        for: 1m
        annotations:
          summary: Nobody leads election {{ $labels.name }}.
      - alert: MandateLeaderHasLostItsTerm
        expr: sum by (job, name) (increase(mandate_client_terms_ended_seconds_count{reason!="resigned"}[15m])) > 0
        annotations:
          summary: A term of {{ $labels.name }} has ended without a hand-over.
  - name: mandate-outbox
    rules:
      # Each instance reports the whole table. The five minutes bridge a restart.
      - alert: MandateOutboxHasDeadMessages
        expr: max by (job) (max_over_time(mandate_outbox_dead[5m])) > 0
        annotations:
          summary: Messages of the outbox have failed for good. Retry or discard them in the console.
      - alert: MandateOutboxIsBehind
        expr: max by (job) (max_over_time(mandate_outbox_oldest_seconds[5m])) > 900
        annotations:
          summary: >-
            A message has waited for over 15 minutes. The console shows its handler. Check that handler's service, and
            that an instance has the handler and can read the message.
