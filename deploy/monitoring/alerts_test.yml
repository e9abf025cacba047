# promtool test rules deploy/monitoring/alerts_test.yml
rule_files:
  - alerts.yml
evaluation_interval: 5s

tests:
  - name: a cluster that is well raises no alert, nor does a single server
    interval: 5s
    input_series:
      - { series: 'up{job="martlet", instance="a"}', values: 1x200 }
      - { series: 'martlet_writable_master{job="martlet", instance="a"}', values: 1x200 }
      - { series: 'martlet_writable_master{job="martlet", instance="b"}', values: 0x200 }
      - { series: 'martlet_sync_set_members{job="martlet", instance="a"}', values: 2x200 }
      - { series: 'martlet_members{job="martlet", instance="a"}', values: 2x200 }
      - { series: 'martlet_problem{job="martlet", instance="a"}', values: 0x200 }
      - { series: 'martlet_http_errors_total{job="martlet", instance="a", code="Neo.DatabaseError.Storage.IO"}', values: 3x200 }
      - { series: 'martlet_writable_master{job="martlet-single", instance="c"}', values: 1x200 }
      - { series: 'martlet_members{job="martlet-single", instance="c"}', values: 0x200 }
      - { series: 'martlet_sync_set_members{job="martlet-single", instance="c"}', values: 0x200 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 15m, exp_samples: [] }

  - name: a standby needs no master, and only one member that it reaches
    interval: 5s
    input_series:
      - { series: 'up{job="martlet-far", instance="s"}', values: 1x200 }
      - { series: 'martlet_writable_master{job="martlet-far", instance="s"}', values: 0x200 }
      - { series: 'martlet_write_obstacle{job="martlet-far", instance="s", code="standby"}', values: 1x200 }
      - { series: 'martlet_lag_milliseconds{job="martlet-far", instance="s"}', values: 20000x200 }
      - { series: 'martlet_standby_lag_seconds{job="martlet", instance="a", standby="far", side="primary"}', values: 0+5x200 }
      - { series: 'martlet_standby_lag_seconds{job="martlet", instance="b", standby="far", side="primary"}', values: 20x100 120x100 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 8m, exp_samples: [] }
    alert_rule_test:
      - alertname: MartletStandbyLags
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: martlet, standby: far }
            exp_annotations:
              summary: "martlet: the standby far is 2m 0s behind"
              description: "A disaster would lose so much. See When it does not follow in docs/operating/standby.md."

  - name: a pause of a standby is forgotten
    interval: 1m
    input_series:
      - { series: 'martlet_standby_paused{job="martlet-far", instance="s", standby="far"}', values: 0x10 1x100 }
    alert_rule_test:
      - { alertname: MartletStandbyPaused, eval_time: 1h, exp_alerts: [] }
      - alertname: MartletStandbyPaused
        eval_time: 80m
        exp_alerts:
          - exp_labels: { severity: warning, job: martlet-far, instance: s, standby: far }
            exp_annotations:
              summary: "martlet-far: the standby far is paused"
              description: "Its disk fills with what it does not apply. End that with: martlet cluster resume"

  - name: the master dies, and another one takes over
    interval: 5s
    input_series:
      - { series: 'up{job="martlet", instance="a"}', values: 1x10 0x100 }
      - { series: 'up{job="martlet", instance="b"}', values: 1x110 }
      - { series: 'martlet_writable_master{job="martlet", instance="a"}', values: 1x10 stale }
      - { series: 'martlet_writable_master{job="martlet", instance="b"}', values: 0x11 1x100 }
      - { series: 'martlet_sync_set_members{job="martlet", instance="b"}', values: 2x11 1x100 }
      - { series: 'martlet_members{job="martlet", instance="b"}', values: 2x110 }
    alert_rule_test:
      - { alertname: MartletNoMaster, eval_time: 5m, exp_alerts: [] }
      - alertname: MartletDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, job: martlet, instance: a }
            exp_annotations:
              summary: a does not answer
              description: "The process or its machine is down, or the network between. See A server ends in docs/operating/repair.md."
      - alertname: MartletMemberMissing
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, job: martlet, instance: b }
            exp_annotations:
              summary: "martlet: a member is away or cannot keep up"
              description: martlet cluster status names it.

  - name: nobody can be elected
    interval: 5s
    input_series:
      - { series: 'up{job="martlet", instance="a"}', values: 1x100 }
      - { series: 'martlet_writable_master{job="martlet", instance="a"}', values: 0x100 }
      - { series: 'martlet_problem{job="martlet", instance="a"}', values: 1x100 }
      - { series: 'martlet_lag_milliseconds{job="martlet", instance="a"}', values: 0+5000x100 }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="MartletNoMaster"}', value: 1 }
          - { labels: '{alertname="MartletProblem"}', value: 1 }
          - { labels: '{alertname="MartletLagging"}', value: 1 }

  - name: a coordinator is away
    interval: 5s
    input_series:
      - { series: 'martlet_coordinators{job="martlet", instance="a"}', values: 3x100 }
      - { series: 'martlet_answering_coordinators{job="martlet", instance="a"}', values: 3x10 2x90 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="MartletCoordinatorMissing", alertstate="firing"})', eval_time: 4m, exp_samples: [{ value: 1 }] }

  - name: every process of a cluster is down
    interval: 5s
    input_series:
      - { series: 'up{job="martlet", instance="a"}', values: 0x20 }
      - { series: 'up{job="martlet", instance="b"}', values: 0x20 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="MartletNoMaster", alertstate="firing"})', eval_time: 30s, exp_samples: [{ value: 1 }] }

  - name: the first error of its kind counts, and is over after five minutes
    interval: 5s
    input_series:
      - { series: 'martlet_http_errors_total{job="martlet", instance="a", code="Neo.DatabaseError.Storage.IO"}', values: _x10 1x200 }
      - { series: 'martlet_http_errors_total{job="martlet", instance="a", code="Neo.ClientError.Statement.SyntaxError"}', values: 0+1x200 }
      - { series: 'martlet_overlay_bytes{job="martlet", instance="a"}', values: 3e9x250 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="MartletServerError"})', eval_time: 2m, exp_samples: [{ value: 1 }] }
      - { expr: 'count(ALERTS{alertname="MartletServerError"})', eval_time: 10m, exp_samples: [] }
      - { expr: 'count(ALERTS{alertname="MartletChangesPileUp", alertstate="firing"})', eval_time: 16m, exp_samples: [{ value: 1 }] }

  - name: a machine runs short
    interval: 5s
    input_series:
      - { series: 'martlet_available_disk_bytes{job="martlet", instance="a"}', values: 9x100 }
      - { series: 'martlet_disk_bytes{job="martlet", instance="a"}', values: 100x100 }
      - { series: 'martlet_disk_short{job="martlet", instance="a"}', values: 1x100 }
      - { series: 'process_open_fds{job="martlet", instance="a"}', values: 81x100 }
      - { series: 'process_max_fds{job="martlet", instance="a"}', values: 100x100 }
      - { series: 'martlet_available_memory_bytes{job="martlet", instance="a"}', values: 4x100 }
      - { series: 'martlet_memory_bytes{job="martlet", instance="a"}', values: 100x100 }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="MartletDiskFillsUp"}', value: 1 }
          - { labels: '{alertname="MartletDiskReserveIsNear"}', value: 1 }
          - { labels: '{alertname="MartletFewDescriptors"}', value: 1 }
          - { labels: '{alertname="MartletLittleMemory"}', value: 1 }

  - name: one of two certificates ends soon
    interval: 5s
    input_series:
      - { series: 'martlet_certificate_expiry_timestamp_seconds{instance="a", use="clients", kind="own"}', values: 1000000x100 }
      - { series: 'martlet_certificate_expiry_timestamp_seconds{instance="a", use="cluster", kind="own"}', values: 2000000x100 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="MartletCertificateEnds", alertstate="firing"})', eval_time: 2m, exp_samples: [{ value: 1 }] }

  - name: a nightly backup is missed
    interval: 5s
    input_series:
      - { series: 'martlet_backup_last_success_timestamp_seconds{instance="a"}', values: -93500x100 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="MartletBackupIsOld"})', eval_time: 1m, exp_samples: [] }
      - { expr: 'count(ALERTS{alertname="MartletBackupIsOld"})', eval_time: 3m, exp_samples: [{ value: 1 }] }

  - name: a backup has never worked
    interval: 1m
    input_series:
      - { series: 'martlet_backup_last_run_exit_code{instance="a"}', values: 2x1700 }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="MartletBackupFails", alertstate="firing"})'
        eval_time: 1m
        exp_samples: [{ value: 1 }]
      - { expr: 'count(ALERTS{alertname="MartletNoBackup", alertstate="firing"})', eval_time: 25h, exp_samples: [] }
      - expr: 'count(ALERTS{alertname="MartletNoBackup", alertstate="firing"})'
        eval_time: 27h
        exp_samples: [{ value: 1 }]

  - name: one of several databases is offline, and the backup has only the default one
    interval: 1m
    input_series:
      - { series: 'martlet_database_online{instance="a", database="system"}', values: 1x10 }
      - { series: 'martlet_database_online{instance="a", database="shop"}', values: 0x10 }
      # Other alerts tell of a member that does not serve.
      - { series: 'martlet_database_online{instance="b", database="system"}', values: 0x10 }
      - { series: 'martlet_backup_omitted_databases{instance="a"}', values: 2x10 }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname=~"MartletDatabaseIsOffline|MartletBackupLacksDatabases", alertstate="firing"})'
        eval_time: 6m
        exp_samples: [{ value: 2 }]

  - name: one database has no master, while the default one takes writes
    interval: 1m
    input_series:
      - { series: 'martlet_writable_master{job="martlet", instance="a"}', values: 1x5 }
      - { series: 'martlet_database_master{job="martlet", instance="a", database="shop"}', values: 0x5 }
      - { series: 'martlet_database_master{job="martlet", instance="a", database="blog"}', values: 0x5 }
      - { series: 'martlet_database_master{job="martlet", instance="b", database="blog"}', values: 1x5 }
    promql_expr_test:
      - expr: 'count by (database) (ALERTS{alertname="MartletDatabaseHasNoMaster", alertstate="firing"})'
        eval_time: 2m
        exp_samples: [{ labels: '{database="shop"}', value: 1 }]

  - name: read-only mode wakes nobody, but is not forgotten
    interval: 1m
    input_series:
      - { series: 'martlet_writable_master{job="martlet", instance="a"}', values: 0x70 }
      - { series: 'martlet_problem{job="martlet", instance="a"}', values: 1x70 }
      - { series: 'martlet_write_obstacle{job="martlet", instance="a", code="read_only"}', values: 1x70 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 30m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 65m
        exp_samples: [{ labels: '{alertname="MartletMaintenanceLasts"}', value: 1 }]

  - name: a slow disk, a full budget, a zone at risk, and a driver's unknown outcomes
    interval: 1m
    input_series:
      - { series: 'martlet_log_syncs_total{job="martlet", instance="a"}', values: 0+100x20 }
      - { series: 'martlet_log_sync_seconds_total{job="martlet", instance="a"}', values: 0+30x20 }
      - { series: 'martlet_log_syncs_total{job="martlet", instance="b"}', values: 0+10000x20 }
      - { series: 'martlet_log_sync_seconds_total{job="martlet", instance="b"}', values: 0+30x20 }
      - { series: 'martlet_memory_refusals_total{job="martlet", instance="a"}', values: 0+1x20 }
      - { series: 'martlet_memory_overflows_total{job="martlet", instance="a"}', values: 0+1x20 }
      - { series: 'martlet_warning{job="martlet", instance="a"}', values: 1x20 }
      - series: 'martlet_bolt_errors_total{job="martlet", instance="a", code="Neo.DatabaseError.Transaction.OutcomeUnknown"}'
        values: 0+1x20
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 18m
        exp_samples:
          - { labels: '{alertname="MartletSlowDisk"}', value: 1 }
          - { labels: '{alertname="MartletMemoryRefusals"}', value: 1 }
          - { labels: '{alertname="MartletMemoryOverflows"}', value: 1 }
          - { labels: '{alertname="MartletZoneAtRisk"}', value: 1 }
          - { labels: '{alertname="MartletServerError"}', value: 1 }
