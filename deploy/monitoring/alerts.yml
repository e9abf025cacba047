# What to raise an alert for. Every cluster, and every single server, is a job of its own whose name begins with martlet.
groups:
  - name: martlet
    rules:
      - alert: MartletNoMaster
        expr: >-
          (max by (job) (martlet_writable_master) == 0 unless max by (job) (martlet_write_obstacle{code=~"read_only|standby"}))
          or max by (job) (up{job=~"martlet.*"}) == 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: nobody takes writes"
          description: "problem in /hastatus of the members says why. See No master in docs/operating/repair.md."

      - alert: MartletDown
        expr: up{job=~"martlet.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "The process or its machine is down, or the network between. See A server ends in docs/operating/repair.md."

      - alert: MartletProblem
        expr: martlet_problem == 1 unless on (job, instance) martlet_write_obstacle{code="read_only"}
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has a problem"
          description: "problem in its /hastatus says what: coordinators that do not answer, a failed disk."

      - alert: MartletMaintenanceLasts
        expr: max by (job) (martlet_write_obstacle{code="read_only"} or martlet_drained == 1)
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: read-only, or a member drained, for an hour"
          description: "martlet cluster status says which, and how to undo it."

      - alert: MartletZoneAtRisk
        expr: max by (job) (martlet_warning) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the loss of one zone would stop writes"
          description: "martlet cluster status names the zone. See docs/operating/zones.md."

      - alert: MartletSlowDisk
        expr: rate(martlet_log_sync_seconds_total[5m]) / rate(martlet_log_syncs_total[5m]) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: a sync of the log takes {{ $value | humanizeDuration }}"
          description: "Every commit waits for that. See Slow disks in docs/operating/repair.md."

      - alert: MartletMemoryRefusals
        expr: rate(martlet_memory_refusals_total[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} refuses requests, because its memory budget is used up"
          description: "martlet_memory_reserved_bytes says for what. See docs/operating/sizing.md."

      - alert: MartletMemoryOverflows
        expr: increase(martlet_memory_overflows_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has come so close to its memory limit that it uses the disk instead"
          description: "Its log names the largest request. See docs/operating/sizing.md."

      - alert: MartletMemberMissing
        # Members with ha.slave_only=true are never in the sync set: add their number on the left.
        expr: martlet_sync_set_members < martlet_members and martlet_writable_master == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: a member is away or cannot keep up"
          description: martlet cluster status names it.

      - alert: MartletCoordinatorMissing
        expr: max by (job) (martlet_answering_coordinators) < max by (job) (martlet_coordinators)
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} coordinators answer, and not all"
          description: "If most of them are away, a master that dies has no successor. martlet cluster status names them."

      - alert: MartletLagging
        expr: martlet_lag_milliseconds > 10000 unless on (job, instance) martlet_write_obstacle{code="standby"}
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is {{ $value | humanize }} ms behind the master"
          description: "Its disk or the network is too slow, or it copies a store."

      - alert: MartletStandbyLags
        # The standby needs only one member of its primary.
        expr: min by (job, standby) (martlet_standby_lag_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the standby {{ $labels.standby }} is {{ $value | humanizeDuration }} behind"
          description: "A disaster would lose so much. See When it does not follow in docs/operating/standby.md."

      - alert: MartletStandbyPaused
        expr: martlet_standby_paused == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }}: the standby {{ $labels.standby }} is paused"
          description: "Its disk fills with what it does not apply. End that with: martlet cluster resume"

      - alert: MartletServerError
        # The second half is for counters that have just begun.
        expr: >-
          increase(martlet_http_errors_total{code=~"Neo.DatabaseError.*"}[5m]) > 0
          or martlet_http_errors_total{code=~"Neo.DatabaseError.*"} unless martlet_http_errors_total offset 5m
          or increase(martlet_bolt_errors_total{code=~"Neo.DatabaseError.*"}[5m]) > 0
          or martlet_bolt_errors_total{code=~"Neo.DatabaseError.*"} unless martlet_bolt_errors_total offset 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} answered with {{ $labels.code }}"
          description: "docs/reference/errors.md explains the code. After OutcomeUnknown, clients do not know whether they wrote."

      - alert: MartletChangesPileUp
        # Far above martlet.checkpoint.threshold.
        expr: martlet_overlay_bytes > 2e9
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} holds {{ $value | humanize1024 }}B of changes in memory"
          description: "Checkpoints do not come to an end. Its log says why: often the disk is full."

      - alert: MartletDiskFillsUp
        expr: martlet_available_disk_bytes / martlet_disk_bytes < 0.1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of the disk is left"
          description: "keep_logical_logs and branched stores may hold space. See A full disk in docs/operating/repair.md."

      - alert: MartletDiskReserveIsNear
        expr: martlet_disk_short == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} will soon refuse writes that add data, or does"
          description: "martlet_spare_disk_bytes says what is left above the reserve. Delete data or enlarge the disk."

      - alert: MartletFewDescriptors
        expr: process_open_fds{job=~"martlet.*"} / process_max_fds > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of its files and connections are open"
          description: "When none is free, connections are refused. Raise LimitNOFILE, or look for clients that do not close theirs."

      - alert: MartletCertificateEnds
        expr: martlet_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: a certificate for {{ $labels.use }} ({{ $labels.kind }}) ends within two weeks"
          description: "Connections fail from then on. Replace its files. A certificate that the server has made is renewed by a restart."

      - alert: MartletLittleMemory
        expr: martlet_available_memory_bytes / martlet_memory_bytes < 0.05
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of the machine's memory is left"
          description: "The kernel ends the process that holds most when there is none. Lower martlet.query.memory."

      # From `martlet backup --metrics-file`, through the node exporter.
      - alert: MartletBackupIsOld
        expr: time() - martlet_backup_last_success_timestamp_seconds > 26 * 3600
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: the last good backup is {{ $value | humanizeDuration }} old"
          description: "journalctl -u martlet-backup says why it fails."

      - alert: MartletBackupFails
        expr: martlet_backup_last_run_exit_code != 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: the last backup ended with exit code {{ $value }}"
          description: "journalctl -u martlet-backup says why."

      - alert: MartletBackupLacksDatabases
        expr: martlet_backup_omitted_databases > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: the last backup lacks the users and {{ $value }} databases"
          description: "Give martlet backup the option --all-databases. It goes on in the same directory."

      - alert: MartletDatabaseIsOffline
        expr: martlet_database_online == 0 and on (instance) martlet_database_online{database="system"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: the database {{ $labels.database }} does not serve"
          description: "SHOW DATABASES YIELD name, statusMessage says why."

      - alert: MartletDatabaseHasNoMaster
        expr: max by (job, database) (martlet_database_master) == 0 and on (job) max by (job) (martlet_writable_master) == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }}: the database {{ $labels.database }} has no master"
          description: "See In a cluster in docs/operating/databases.md."

      - alert: MartletNoBackup
        expr: absent(martlet_backup_last_success_timestamp_seconds)
        for: 26h
        labels: { severity: warning }
        annotations:
          summary: "No machine reports a good backup"
          description: "Enable martlet-backup.timer, and link its martlet-backup.prom into the node exporter's textfile directory."
