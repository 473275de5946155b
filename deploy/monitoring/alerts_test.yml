# For `promtool test rules`. Each alert must stay silent for the healthy cluster a, and fire for cluster b, but not at once.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="assay",cluster="a",instance="a1"}', values: 1+0x10}
      - {series: 'up{job="assay",cluster="b",instance="b1"}', values: 0+0x10}
    alert_rule_test:
      - {alertname: AssayNodeUnreachable, eval_time: 0m, exp_alerts: []}
      - alertname: AssayNodeUnreachable
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "Prometheus cannot read the metrics of b1."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaynodeunreachable

  - interval: 1m
    input_series:
      - {series: 'up{job="assay",cluster="b",instance="b1"}', values: 1+0x9 0+0x10}
    alert_rule_test:
      - {alertname: AssayNoMetrics, eval_time: 9m, exp_alerts: []}
      - alertname: AssayNoMetrics
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "No node of Assay reports metrics."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaynometrics

  - interval: 1m
    input_series:
      - {series: 'assay_raft_leaderless{job="assay",cluster="a",instance="a1"}', values: 0+0x6}
      - {series: 'assay_raft_leaderless{job="assay",cluster="b",instance="b1"}', values: 1+0x6}
    alert_rule_test:
      - {alertname: AssayNoLeader, eval_time: 0m, exp_alerts: []}
      - alertname: AssayNoLeader
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "b1 knows of no leader."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaynoleader

  - interval: 1m
    input_series:
      - {series: 'assay_nodes{job="assay",cluster="a",instance="a1",role="all",state="down"}', values: 0+0x10}
      - {series: 'assay_nodes{job="assay",cluster="b",instance="b1",role="all",state="down"}', values: 1+0x10}
      - {series: 'assay_nodes{job="assay",cluster="a",instance="a1",role="query",state="down"}', values: 2+0x10}
      - {series: 'assay_nodes{job="assay",cluster="b",instance="b1",role="query",state="down"}', values: 2+0x10}
    alert_rule_test:
      - {alertname: AssayStorageNodeDown, eval_time: 0m, exp_alerts: []}
      - alertname: AssayStorageNodeDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b}
            exp_annotations:
              summary: "Storage nodes that are down: 1."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaystoragenodedown

  - interval: 1m
    input_series:
      - {series: 'assay_catalog_diverged_nodes{job="assay",cluster="a",instance="a1"}', values: 0+0x6}
      - {series: 'assay_catalog_diverged_nodes{job="assay",cluster="b",instance="b1"}', values: 1+0x6}
    alert_rule_test:
      - {alertname: AssayCatalogDiverged, eval_time: 0m, exp_alerts: []}
      - alertname: AssayCatalogDiverged
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: assay, cluster: b}
            exp_annotations:
              summary: "A node's catalog differs from the leader's."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaycatalogdiverged

  - interval: 1m
    input_series:
      - {series: 'assay_raft_behind_commands{job="assay",cluster="a",instance="a1"}', values: 1000+0x15}
      - {series: 'assay_raft_behind_commands{job="assay",cluster="b",instance="b1"}', values: 1001+0x15}
    alert_rule_test:
      - {alertname: AssayCatalogBehind, eval_time: 0m, exp_alerts: []}
      - alertname: AssayCatalogBehind
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "b1 has 1001 catalog changes to apply."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaycatalogbehind

  - interval: 1m
    input_series:
      - {series: 'assay_copies_missing_files{job="assay",cluster="a",instance="a1"}', values: 0+0x65}
      - {series: 'assay_copies_missing_files{job="assay",cluster="b",instance="b1"}', values: 7+0x65}
    alert_rule_test:
      - {alertname: AssayReplicasMissing, eval_time: 0m, exp_alerts: []}
      - alertname: AssayReplicasMissing
        eval_time: 65m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "b1 lacks 7 of its files."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayreplicasmissing

  - interval: 1m
    input_series:
      - {series: 'assay_deliveries_lost{job="assay",cluster="a",instance="a1"}', values: 0+0x10}
      - {series: 'assay_deliveries_lost{job="assay",cluster="b",instance="b1"}', values: 1+0x10}
    alert_rule_test:
      - {alertname: AssayDataLost, eval_time: 0m, exp_alerts: []}
      - alertname: AssayDataLost
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "Rows of b1 exist nowhere."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaydatalost

  - interval: 1m
    input_series:
      - {series: 'assay_disk_low{job="assay",cluster="a",instance="a1"}', values: 0+0x15}
      - {series: 'assay_disk_low{job="assay",cluster="b",instance="b1"}', values: 1+0x15}
    alert_rule_test:
      - {alertname: AssayDiskLow, eval_time: 0m, exp_alerts: []}
      - alertname: AssayDiskLow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "The data disk of b1 is running short."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaydisklow

  - interval: 1m
    input_series:
      - {series: 'assay_disk_full{job="assay",cluster="a",instance="a1"}', values: 0+0x7}
      - {series: 'assay_disk_full{job="assay",cluster="b",instance="b1"}', values: 1+0x7}
    alert_rule_test:
      - {alertname: AssayDiskFull, eval_time: 0m, exp_alerts: []}
      - alertname: AssayDiskFull
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "b1 refuses loads, because its disk is full."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaydiskfull

  - interval: 1m
    input_series:
      - {series: 'process_resident_memory_bytes{job="assay",cluster="a",instance="a1"}', values: 1000+0x20}
      - {series: 'process_resident_memory_bytes{job="assay",cluster="b",instance="b1"}', values: 1300+0x20}
      - {series: 'assay_memory_limit_bytes{job="assay",cluster="a",instance="a1"}', values: 1000+0x20}
      - {series: 'assay_memory_limit_bytes{job="assay",cluster="b",instance="b1"}', values: 1000+0x20}
    alert_rule_test:
      - {alertname: AssayMemoryHigh, eval_time: 0m, exp_alerts: []}
      - alertname: AssayMemoryHigh
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "b1 uses more memory than its limit."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaymemoryhigh

  - interval: 1m
    input_series:
      - {series: 'assay_mirror_behind_seconds{job="assay",cluster="a",instance="a1"}', values: 20+0x10}
      - {series: 'assay_mirror_behind_seconds{job="assay",cluster="b",instance="b1"}', values: 301+0x10}
      - {series: 'assay_mirror_failing{job="assay",cluster="a",instance="a1"}', values: 0+0x10}
      - {series: 'assay_mirror_failing{job="assay",cluster="b",instance="b1"}', values: 0+0x10}
    alert_rule_test:
      - {alertname: AssayMirrorBehind, eval_time: 0m, exp_alerts: []}
      - alertname: AssayMirrorBehind
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "The mirror is behind or cannot be written, says b1."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaymirrorbehind

  - interval: 1m
    input_series:
      - {series: 'assay_mirror_damaged_segments{job="assay",cluster="a",instance="a1"}', values: 0+0x10}
      - {series: 'assay_mirror_damaged_segments{job="assay",cluster="b",instance="b1"}', values: 2+0x10}
    alert_rule_test:
      - {alertname: AssayMirrorDamaged, eval_time: 0m, exp_alerts: []}
      - alertname: AssayMirrorDamaged
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "Damaged segments are missing from the mirror, says b1."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaymirrordamaged

  - interval: 1m
    input_series:
      - {series: 'assay_backup_age_seconds{job="assay",cluster="a",instance="a1"}', values: 86400+0x35}
      - {series: 'assay_backup_age_seconds{job="assay",cluster="b",instance="b1"}', values: 130000+0x35}
    alert_rule_test:
      - {alertname: AssayBackupOld, eval_time: 0m, exp_alerts: []}
      - alertname: AssayBackupOld
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b}
            exp_annotations:
              summary: "The newest backup is more than 36 hours old."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaybackupold

  - interval: 1m
    input_series:
      - {series: 'assay_background_failing{job="assay",cluster="a",instance="a1",work="backup"}', values: 0+0x20}
      - {series: 'assay_background_failing{job="assay",cluster="a",instance="a1",work="schedules"}', values: 1+0x20}
      - {series: 'assay_background_failing{job="assay",cluster="b",instance="b1",work="backup"}', values: 1+0x20}
    alert_rule_test:
      - {alertname: AssayBackgroundWorkFailing, eval_time: 0m, exp_alerts: []}
      - alertname: AssayBackgroundWorkFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b, instance: b1, work: backup}
            exp_annotations:
              summary: "Background work of b1 keeps failing: backup."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaybackgroundworkfailing

  - interval: 1m
    input_series:
      - {series: 'assay_audit_backlog_ratio{job="assay",cluster="a",instance="a1"}', values: 0.25+0x10}
      - {series: 'assay_audit_backlog_ratio{job="assay",cluster="b",instance="b1"}', values: 0.6+0x10}
      - {series: 'assay_audit_queued_entries{job="assay",cluster="a",instance="a1"}', values: 3+0x10}
      - {series: 'assay_audit_queued_entries{job="assay",cluster="b",instance="b1"}', values: 3+0x10}
    alert_rule_test:
      - {alertname: AssayAuditBacklog, eval_time: 0m, exp_alerts: []}
      - alertname: AssayAuditBacklog
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "The audit log of b1 is backing up."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayauditbacklog

  - interval: 1m
    input_series:
      - {series: 'assay_node_certificate_expiry_timestamp_seconds{job="assay",cluster="a",instance="a1"}', values: 0+0x15}
      - {series: 'assay_node_certificate_expiry_timestamp_seconds{job="assay",cluster="b",instance="b1"}', values: 2000000+0x15}
    alert_rule_test:
      - {alertname: AssayNodeCertificateExpires, eval_time: 0m, exp_alerts: []}
      - alertname: AssayNodeCertificateExpires
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "The node certificate of b1 expires within 30 days."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaynodecertificateexpires

  - interval: 1m
    input_series:
      - {series: 'assay_https_certificate_expiry_timestamp_seconds{job="assay",cluster="a",instance="a1"}', values: 2000000+0x15}
      - {series: 'assay_https_certificate_expiry_timestamp_seconds{job="assay",cluster="b",instance="b1"}', values: 1000000+0x15}
    alert_rule_test:
      - {alertname: AssayHTTPSCertificateExpires, eval_time: 0m, exp_alerts: []}
      - alertname: AssayHTTPSCertificateExpires
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "The HTTPS certificate of b1 expires within 14 days."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayhttpscertificateexpires

  - interval: 1m
    input_series:
      - {series: 'assay_queries_waiting{job="assay",cluster="a",instance="a1"}', values: 0+0x20}
      - {series: 'assay_queries_waiting{job="assay",cluster="b",instance="b1"}', values: 4+0x20}
    alert_rule_test:
      - {alertname: AssayQueriesWaiting, eval_time: 0m, exp_alerts: []}
      - alertname: AssayQueriesWaiting
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "Queries keep waiting on b1."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayquerieswaiting

  - interval: 1m
    input_series:
      - {series: 'assay_http_requests_total{job="assay",cluster="a",instance="a1",route="/v1/sql",status="200"}', values: 0+100x15}
      - {series: 'assay_http_requests_total{job="assay",cluster="b",instance="b1",route="/v1/sql",status="200"}', values: 0+100x15}
      - {series: 'assay_http_requests_total{job="assay",cluster="a",instance="a1",route="/v1/sql",status="500"}', values: 0+1x15}
      - {series: 'assay_http_requests_total{job="assay",cluster="b",instance="b1",route="/v1/sql",status="500"}', values: 0+10x15}
      - {series: 'assay_http_requests_total{job="assay",cluster="a",instance="a1",route="/readyz",status="503"}', values: 0+50x15}
      - {series: 'assay_http_requests_total{job="assay",cluster="b",instance="b1",route="/readyz",status="503"}', values: 0+50x15}
    alert_rule_test:
      - {alertname: AssayServerErrors, eval_time: 0m, exp_alerts: []}
      - alertname: AssayServerErrors
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "More than 5% of the requests to b1 fail."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayservererrors

  - interval: 1m
    input_series:
      - {series: 'assay_build_info{job="assay",cluster="a",instance="a1",version="1"}', values: 1+0x365}
      - {series: 'assay_build_info{job="assay",cluster="b",instance="b1",version="1"}', values: 1+0x365}
      - {series: 'assay_build_info{job="assay",cluster="b",instance="b1",version="2"}', values: 1+0x365}
    alert_rule_test:
      - {alertname: AssayVersionsMixed, eval_time: 0m, exp_alerts: []}
      - alertname: AssayVersionsMixed
        eval_time: 365m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b}
            exp_annotations:
              summary: "The nodes run different versions."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayversionsmixed

  - interval: 1m
    input_series:
      - {series: 'assay_slots_missing{job="assay",cluster="a",instance="a1"}', values: 0+0x65}
      - {series: 'assay_slots_missing{job="assay",cluster="b",instance="b1"}', values: 3+0x65}
    alert_rule_test:
      - {alertname: AssayDeliveriesMissing, eval_time: 0m, exp_alerts: []}
      - alertname: AssayDeliveriesMissing
        eval_time: 65m
        exp_alerts:
          - exp_labels: {severity: info, job: assay, cluster: b}
            exp_annotations:
              summary: "Deliveries that are overdue: 3."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaydeliveriesmissing

  - interval: 1m
    input_series:
      - {series: 'assay_deliveries_held{job="assay",cluster="a",instance="a1"}', values: 0+0x1445}
      - {series: 'assay_deliveries_held{job="assay",cluster="b",instance="b1"}', values: 1+0x1445}
    alert_rule_test:
      - {alertname: AssayDeliveriesHeld, eval_time: 0m, exp_alerts: []}
      - alertname: AssayDeliveriesHeld
        eval_time: 1445m
        exp_alerts:
          - exp_labels: {severity: info, job: assay, cluster: b}
            exp_annotations:
              summary: "Deliveries that await approval: 1."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assaydeliveriesheld

  - interval: 1m
    input_series:
      - {series: 'assay_inboxes_failing{job="assay",cluster="a",instance="a1"}', values: 0+0x35}
      - {series: 'assay_inboxes_failing{job="assay",cluster="b",instance="b1"}', values: 0+0x35}
      - {series: 'assay_inbox_dead_objects{job="assay",cluster="a",instance="a1"}', values: 0+0x35}
      - {series: 'assay_inbox_dead_objects{job="assay",cluster="b",instance="b1"}', values: 1+0x35}
    alert_rule_test:
      - {alertname: AssayInboxFailing, eval_time: 0m, exp_alerts: []}
      - alertname: AssayInboxFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: assay, cluster: b, instance: b1}
            exp_annotations:
              summary: "An inbox of b1 cannot be read, or has given up on files."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayinboxfailing

  - interval: 1m
    input_series:
      - {series: 'assay_schedules_failing{job="assay",cluster="a",instance="a1"}', values: 0+0x35}
      - {series: 'assay_schedules_failing{job="assay",cluster="b",instance="b1"}', values: 0+0x35}
      - {series: 'assay_summaries_failing{job="assay",cluster="a",instance="a1"}', values: 0+0x35}
      - {series: 'assay_summaries_failing{job="assay",cluster="b",instance="b1"}', values: 1+0x35}
    alert_rule_test:
      - {alertname: AssayScheduledWorkFailing, eval_time: 0m, exp_alerts: []}
      - alertname: AssayScheduledWorkFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: info, job: assay, cluster: b}
            exp_annotations:
              summary: "A schedule or a materialized view is failing."
              runbook_url: https://github.com/assaydb/assay/blob/main/docs/monitoring.md#assayscheduledworkfailing
