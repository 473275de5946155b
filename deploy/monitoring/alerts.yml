# Alert rules for Prometheus. They expect the job "assay", and a label "cluster" if it holds several clusters.
groups:
  - name: assay
    rules:
      - alert: AssayNodeUnreachable
        expr: up{job="assay"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot read the metrics of {{ $labels.instance }}."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaynodeunreachable

      - alert: AssayNoMetrics
        expr: absent(up{job="assay"} == 1)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "No node of Assay reports metrics."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaynometrics

      - alert: AssayNoLeader
        expr: assay_raft_leaderless == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows of no leader."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaynoleader

      - alert: AssayStorageNodeDown
        expr: max by (job, cluster) (assay_nodes{role="all", state="down"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Storage nodes that are down: {{ $value }}."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaystoragenodedown

      - alert: AssayCatalogDiverged
        expr: max by (job, cluster) (assay_catalog_diverged_nodes) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A node's catalog differs from the leader's."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaycatalogdiverged

      - alert: AssayCatalogBehind
        expr: assay_raft_behind_commands > 1000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} catalog changes to apply."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaycatalogbehind

      - alert: AssayReplicasMissing
        expr: assay_copies_missing_files > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} lacks {{ $value }} of its files."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayreplicasmissing

      - alert: AssayDataLost
        expr: assay_deliveries_lost > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Rows of {{ $labels.instance }} exist nowhere."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaydatalost

      - alert: AssayDiskLow
        expr: assay_disk_low == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The data disk of {{ $labels.instance }} is running short."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaydisklow

      - alert: AssayDiskFull
        expr: assay_disk_full == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses loads, because its disk is full."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaydiskfull

      - alert: AssayMemoryHigh
        expr: process_resident_memory_bytes > 1.2 * assay_memory_limit_bytes
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses more memory than its limit."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaymemoryhigh

      - alert: AssayMirrorBehind
        expr: assay_mirror_behind_seconds > 300 or assay_mirror_failing == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The mirror is behind or cannot be written, says {{ $labels.instance }}."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaymirrorbehind

      - alert: AssayMirrorDamaged
        expr: assay_mirror_damaged_segments > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Damaged segments are missing from the mirror, says {{ $labels.instance }}."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaymirrordamaged

      - alert: AssayBackupOld
        expr: min by (job, cluster) (assay_backup_age_seconds > 0) > 36 * 3600
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The newest backup is more than 36 hours old."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaybackupold

      - alert: AssayBackgroundWorkFailing
        # The work that is left out has alerts of its own.
        expr: assay_background_failing{work!~"mirror|inbox|schedules"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Background work of {{ $labels.instance }} keeps failing: {{ $labels.work }}."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaybackgroundworkfailing

      - alert: AssayAuditBacklog
        expr: assay_audit_backlog_ratio > 0.5 or assay_audit_queued_entries > 10000
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The audit log of {{ $labels.instance }} is backing up."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayauditbacklog

      - alert: AssayNodeCertificateExpires
        expr: (assay_node_certificate_expiry_timestamp_seconds > 0) - time() < 30 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The node certificate of {{ $labels.instance }} expires within 30 days."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaynodecertificateexpires

      - alert: AssayHTTPSCertificateExpires
        expr: (assay_https_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The HTTPS certificate of {{ $labels.instance }} expires within 14 days."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayhttpscertificateexpires

      - alert: AssayQueriesWaiting
        expr: assay_queries_waiting > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Queries keep waiting on {{ $labels.instance }}."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayquerieswaiting

      - alert: AssayServerErrors
        expr: |
          sum without (method, route, status) (rate(assay_http_requests_total{status=~"5..", route!="/readyz"}[5m]))
            / sum without (method, route, status) (rate(assay_http_requests_total{route!~"/healthz|/readyz|/metrics"}[5m]))
            > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 5% of the requests to {{ $labels.instance }} fail."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayservererrors

      - alert: AssayVersionsMixed
        expr: count by (job, cluster) (count by (job, cluster, version) (assay_build_info)) > 1
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "The nodes run different versions."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayversionsmixed

      - alert: AssayDeliveriesMissing
        expr: max by (job, cluster) (assay_slots_missing) > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "Deliveries that are overdue: {{ $value }}."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaydeliveriesmissing

      - alert: AssayDeliveriesHeld
        expr: max by (job, cluster) (assay_deliveries_held) > 0
        for: 24h
        labels: {severity: info}
        annotations:
          summary: "Deliveries that await approval: {{ $value }}."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaydeliveriesheld

      - alert: AssayInboxFailing
        expr: assay_inboxes_failing > 0 or assay_inbox_dead_objects > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "An inbox of {{ $labels.instance }} cannot be read, or has given up on files."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayinboxfailing

      - alert: AssayScheduledWorkFailing
        expr: max by (job, cluster) (assay_schedules_failing + assay_summaries_failing) > 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "A schedule or a materialized view is failing."
          runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayscheduledworkfailing
