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
  - name: mandate-applications
    rules:
      - alert: MandateJobHasNotRun
        expr: >-
          min by (job, election, name) (mandate_client_job_overdue_seconds) > 300
          or max by (job, election, name) (mandate_client_job_partition_overdue_seconds) > 300
        for: 1m
        annotations:
          summary: Job {{ $labels.name }} has been due for more than five minutes, and has not begun.
      - alert: MandateJobSkipsSlots
        expr: sum by (job, election, name) (increase(mandate_client_job_skips_total{reason!="paused"}[15m])) > 0
        annotations:
          summary: Slots of job {{ $labels.name }} have not run. The log event schedule-skipped says why.
      - alert: MandateJobFails
        expr: sum by (job, election, name) (increase(mandate_client_job_failures_total[15m])) > 0
        annotations:
          summary: A run of job {{ $labels.name }} has failed, timed out or was cut off.
      - alert: MandateElectionHasNoLeader
        expr: sum by (job, name) (mandate_client_terms_held{kind="election"}) == 0
        for: 1m
        annotations:
          summary: Nobody leads election {{ $labels.name }}.
      - alert: MandateLeaderHasLostItsTerm
        expr: sum by (job, name) (increase(mandate_client_terms_ended_seconds_count{reason!="resigned"}[15m])) > 0
        annotations:
          summary: A term of {{ $labels.name }} has ended without a hand-over.
