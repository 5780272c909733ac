# Simulated days for the shipped alert rules, which AlertRulesTest gives to "promtool test rules".
#
# Each value is a minute: "5+60x9" is ten values from 5 in steps of 60, "_x9" is nine minutes without a value, and
# "stale" is the first scrape that misses a series. The daily slot is at minute 60, and usually takes two minutes.
# The first check of each day counts the minutes that each alert has fired, so it finds gaps and false alarms.
rule_files:
  - ../../../../../deploy/grafana/alerts.yaml
evaluation_interval: 1m
tests:
  # The run on a never returns. The other partitions, on b, finish.
  - name: a hung mail
    interval: 1m
    input_series:
      - series: mandate_client_job_unfinished_seconds{name="bill", instance="a"}
        values: 0+0x59 0+60x1380
      - series: mandate_client_job_unfinished_seconds{name="bill", instance="b"}
        values: 0+0x59 0+60x2 0+0x1377
      - series: mandate_client_job_usual_seconds{name="bill", instance="a"}
        values: 120+0x1440
      - series: mandate_client_job_usual_seconds{name="bill", instance="b"}
        values: 120+0x1440
      - series: mandate_client_job_slow{name="bill", instance="a"}
        values: 0+0x66 1+0x1373
      - series: mandate_client_job_slow{name="bill", instance="b"}
        values: 0+0x1440
    promql_expr_test:
      - expr: &minutes sum by (alertname) (count_over_time(ALERTS{alertstate="firing"}[1w]))
        eval_time: 24h
        exp_samples:
          - {labels: '{alertname="MandateJobIsSlow"}', value: 1374} # from minute 67
          - {labels: '{alertname="MandateJobHasNotFinished"}', value: 1359} # from minute 82

  # The retries become rare. At minute 600 a stops, and b has the partition three minutes later. The slot is given
  # up at minute 1,500, and dismissed at minute 1,620.
  - name: a failing tenant
    interval: 1m
    input_series:
      - series: mandate_client_job_failures_total{name="bill", instance="a"}
        values: 0+0x60 1+1x9 11+0x528 stale
      - series: mandate_client_job_failures_total{name="bill", instance="b"}
        values: 0+0x999 1+0x499 2+0x200
      - series: mandate_client_job_failed_slots{name="bill", instance="a"}
        values: 0+0x60 1+0x538 stale
      - series: mandate_client_job_failed_slots{name="bill", instance="b"}
        values: 0+0x602 1+0x1016 0+0x80
      - series: mandate_client_job_unfinished_seconds{name="bill", instance="a"}
        values: 0+0x59 0+60x539 stale
      - series: mandate_client_job_unfinished_seconds{name="bill", instance="b"}
        values: 0+0x602 32580+60x1016 0+0x80
      - series: mandate_client_job_usual_seconds{name="bill", instance="a"}
        values: 120+0x599 stale
      - series: mandate_client_job_usual_seconds{name="bill", instance="b"}
        values: 120+0x1700
    promql_expr_test:
      - expr: *minutes
        eval_time: 1619m
        exp_samples:
          - {labels: '{alertname="MandateJobFails"}', value: 1559} # from minute 61
          - {labels: '{alertname="MandateJobHasNotFinished"}', value: 1538} # from minute 82
      - expr: &firing ALERTS{alertstate="firing"}
        eval_time: 1625m
        exp_samples: []

  # Only the counter shows it.
  - name: a failure that a retry makes good between two scrapes
    interval: 1m
    input_series:
      - series: mandate_client_job_failures_total{name="bill", instance="a"}
        values: 0+0x60 1+0x1379
      - series: mandate_client_job_failed_slots{name="bill", instance="a"}
        values: 0+0x1440
    promql_expr_test:
      - expr: *minutes
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="MandateJobFails"}', value: 10} # from minute 61
      - expr: *firing
        eval_time: 77m
        exp_samples: []

  # Nothing is sent, so the slot fails until the server is back at minute 1,200. The only instance restarts at 600.
  - name: a mail server that refuses connections
    interval: 1m
    input_series:
      - series: mandate_client_job_failed_slots{name="bill", instance="a"}
        values: 0+0x60 1+0x538 stale _x2 1+0x596 0+0x240
      - series: mandate_client_job_pieces_undismissed{name="bill", instance="a"}
        values: 0+0x599 stale _x2 0+0x837
      - series: mandate_client_job_paused{name="bill", instance="a"}
        values: 0+0x599 stale _x2 0+0x837
    promql_expr_test:
      - expr: *minutes
        eval_time: 1199m
        exp_samples:
          - {labels: '{alertname="MandateJobFails"}', value: 1139} # from minute 61
      - expr: *firing
        eval_time: 1205m
        exp_samples: []

  # The slot succeeds. At minute 600 the partition moves to b, which is scraped three minutes later. The slot is
  # dismissed at minute 1,440.
  - name: a mail server that loses mails
    interval: 1m
    input_series:
      - series: mandate_client_job_pieces_undismissed{name="bill", instance="a"}
        values: 0+0x60 320+0x538 0+0x900
      - series: mandate_client_job_pieces_undismissed{name="bill", instance="b"}
        values: _x603 320+0x836 0+0x60
      - series: mandate_client_job_failed_slots{name="bill", instance="a"}
        values: 0+0x1500
    promql_expr_test:
      - expr: *minutes
        eval_time: 1439m
        exp_samples:
          - {labels: '{alertname="MandateJobHasLostPieces"}', value: 1379} # from minute 61
      - expr: *firing
        eval_time: 1445m
        exp_samples: []

  # One partition is paused at minute 10. From minute 30, a deployment leaves no instance for 20 minutes. At minute
  # 600 the partition moves to c. The job is resumed at minute 1,440.
  - name: a forgotten pause
    interval: 1m
    input_series:
      - series: mandate_client_job_paused_partitions{name="bill", instance="a"}
        values: 0+0x9 1+0x19 stale
      - series: mandate_client_job_paused_partitions{name="bill", instance="b"}
        values: _x50 1+0x549 0+0x900
      - series: mandate_client_job_paused_partitions{name="bill", instance="c"}
        values: _x603 1+0x836 0+0x60
    promql_expr_test:
      - expr: *minutes
        eval_time: 1439m
        exp_samples:
          - {labels: '{alertname="MandateJobIsStillPaused"}', value: 1365} # from minute 75
      - expr: *firing
        eval_time: 1445m
        exp_samples: []

  # It lasts from minute 10 to minute 69.
  - name: a pause of less than an hour
    interval: 1m
    input_series:
      - series: mandate_client_job_paused_partitions{name="bill", instance="a"}
        values: 0+0x9 1+0x58 0+0x1371
    promql_expr_test:
      - expr: *minutes
        eval_time: 24h
        exp_samples: []

  # The last instance stops at minute 60. Another starts nearly three days later.
  - name: no instance
    interval: 1m
    input_series:
      - series: mandate_client_job_paused{name="bill", instance="a"}
        values: 0+0x59 stale
      - series: mandate_client_job_paused{name="bill", instance="b"}
        values: _x4300 0+0x10
    promql_expr_test:
      - expr: *minutes
        eval_time: 4299m
        exp_samples:
          - {labels: '{alertname="MandateJobHasNoInstance"}', value: 4235} # from minute 65
      - expr: *firing
        eval_time: 4300m
        exp_samples: []

  # It moves at minute 600, and b does not begin it either.
  - name: a partition that does not begin
    interval: 1m
    input_series:
      - series: mandate_client_job_partition_overdue_seconds{name="bill", instance="a", partition="3of16"}
        values: 0+0x59 0+60x539 stale
      - series: mandate_client_job_partition_overdue_seconds{name="bill", instance="b", partition="3of16"}
        values: _x603 32580+60x837
    promql_expr_test:
      - expr: *minutes
        eval_time: 24h
        exp_samples:
          - {labels: '{alertname="MandateJobHasNotRun"}', value: 1374} # from minute 67

  # During a run that takes three times as long as usual, b joins at minute 61 and a leaves at minute 63. At minute
  # 600, b restarts as c, and no instance is scraped for four minutes.
  - name: a scale-up and a deployment
    interval: 1m
    input_series:
      - series: mandate_client_job_unfinished_seconds{name="bill", instance="a"}
        values: 0+0x59 0+60x2 stale
      - series: mandate_client_job_unfinished_seconds{name="bill", instance="b"}
        values: _x61 60+60x5 0+0x532 stale
      - series: mandate_client_job_unfinished_seconds{name="bill", instance="c"}
        values: _x604 0+0x836
      - series: mandate_client_job_usual_seconds{name="bill", instance="a"}
        values: 120+0x62 stale
      - series: mandate_client_job_usual_seconds{name="bill", instance="b"}
        values: _x61 120+0x538 stale
      - series: mandate_client_job_usual_seconds{name="bill", instance="c"}
        values: _x604 120+0x836
      - series: mandate_client_job_paused{name="bill", instance="a"}
        values: 0+0x62 stale
      - series: mandate_client_job_paused{name="bill", instance="b"}
        values: _x61 0+0x538 stale
      - series: mandate_client_job_paused{name="bill", instance="c"}
        values: _x604 0+0x836
      - series: mandate_client_job_overdue_seconds{name="bill", instance="a"}
        values: 0+0x62 stale
      - series: mandate_client_job_overdue_seconds{name="bill", instance="b"}
        values: _x61 0+0x538 stale
      - series: mandate_client_job_overdue_seconds{name="bill", instance="c"}
        values: _x604 0+0x836
      - series: mandate_client_job_failures_total{name="bill", instance="a"}
        values: 0+0x62 stale
      - series: mandate_client_job_failures_total{name="bill", instance="b"}
        values: _x61 0+0x538 stale
      - series: mandate_client_job_failures_total{name="bill", instance="c"}
        values: _x604 0+0x836
      - series: mandate_client_job_failed_slots{name="bill", instance="a"}
        values: 0+0x62 stale
      - series: mandate_client_job_failed_slots{name="bill", instance="b"}
        values: _x61 0+0x538 stale
      - series: mandate_client_job_failed_slots{name="bill", instance="c"}
        values: _x604 0+0x836
      - series: mandate_client_terms_held{name="shop", instance="a", kind="election"}
        values: 1+0x62 stale
      - series: mandate_client_terms_held{name="shop", instance="b", kind="election"}
        values: _x61 0+0x2 1+0x535 stale
      - series: mandate_client_terms_held{name="shop", instance="c", kind="election"}
        values: _x604 1+0x836
      - series: mandate_client_terms_ended_seconds_count{name="shop", instance="a", kind="partition", reason="resigned"}
        values: 0+0x60 8+0x1 stale
    promql_expr_test:
      - expr: *minutes
        eval_time: 24h
        exp_samples: []

  - name: a service of the outbox is down until a message dies
    interval: 1m
    input_series:
      - series: mandate_outbox_oldest_seconds{job="shop", instance="a"}
        values: 0+60x60
      - series: mandate_outbox_dead{job="shop", instance="a"}
        values: 0+0x40 1+0x20
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - { labels: '{alertname="MandateOutboxIsBehind"}', value: 1 }
          - { labels: '{alertname="MandateOutboxHasDeadMessages"}', value: 1 }
