# promtool test rules davit-alerts-days.test.yml
rule_files:
  - davit-alerts.yml
evaluation_interval: 3m  # these pass in days
tests:
  # snapshots are no longer taken, until one is; a cluster that never had one is silent
  - interval: 3m
    input_series:
      - series: 'davit_etcd_snapshot_last_success_timestamp_seconds{cluster="prod"}'
        values: '0x3950 711000x200'
      - series: 'davit_cluster_generation{cluster="without"}'
        values: '1x4200'
    alert_rule_test:
      - eval_time: 191h
        alertname: DavitEtcdSnapshotOld
      - eval_time: 195h
        alertname: DavitEtcdSnapshotOld
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: warning}
            exp_annotations:
              summary: "The newest etcd snapshot of cluster prod is more than 8 days old."
              runbook: docs/alerts.md#davitetcdsnapshotold
      - eval_time: 205h
        alertname: DavitEtcdSnapshotOld
  # copies lag behind snapshots for hours, until they do not; without a second place nobody is told
  - interval: 3m
    input_series:
      - series: 'davit_etcd_snapshot_last_success_timestamp_seconds{cluster="prod"}'
        values: '3600x240'
      - series: 'davit_etcd_snapshot_copy_last_success_timestamp_seconds{cluster="prod"}'
        values: '0x180 3600x60'
      - series: 'davit_etcd_snapshot_last_success_timestamp_seconds{cluster="without"}'
        values: '3600x240'
    alert_rule_test:
      - eval_time: 5h
        alertname: DavitEtcdSnapshotNotCopied
      - eval_time: 7h
        alertname: DavitEtcdSnapshotNotCopied
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: warning}
            exp_annotations:
              summary: "The newest etcd snapshot of cluster prod has had no off-site copy for 6 hours."
              runbook: docs/alerts.md#davitetcdsnapshotnotcopied
      - eval_time: 11h
        alertname: DavitEtcdSnapshotNotCopied
  # trials fail for days, until one succeeds; a cluster without trials is silent
  - interval: 3m
    input_series:
      - series: 'davit_etcd_snapshot_trial_last_success_timestamp_seconds{cluster="prod"}'
        values: '0x1800 324000x60'
      - series: 'davit_cluster_generation{cluster="without"}'
        values: '1x1860'
    alert_rule_test:
      - eval_time: 83h
        alertname: DavitEtcdSnapshotUntried
      - eval_time: 86h
        alertname: DavitEtcdSnapshotUntried
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: warning}
            exp_annotations:
              summary: "No etcd snapshot of cluster prod has passed a test restore for several days."
              runbook: docs/alerts.md#davitetcdsnapshotuntried
      - eval_time: 92h
        alertname: DavitEtcdSnapshotUntried
