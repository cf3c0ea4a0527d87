# Alerts for clusters that Davit keeps. docs/alerts.md says for each what it means and what to do.
# While the controller is down its series end, so that no alert about a host or a cluster stands on old numbers; while an
# operation acts on a cluster, what it restarts is no alarm.
groups:
  - name: davit
    rules:
      - alert: DavitControllerDown
        expr: up{job="davit"} == 0 or absent(up{job="davit"})
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The Davit controller does not respond. Clusters keep running, but Davit is not monitoring them."
          runbook: docs/alerts.md#davitcontrollerdown
      - alert: DavitHostAway
        expr: davit_cluster_host_up == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Davit receives no health reports from host {{ $labels.host }} of cluster {{ $labels.cluster }}."
          runbook: docs/alerts.md#davithostaway
      - alert: DavitQuorumLost
        expr: davit_cluster_etcd_members_spare < 0 unless on (cluster) davit_cluster_operation_running == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "etcd of cluster {{ $labels.cluster }} has lost quorum, so the cluster accepts no changes."
          runbook: docs/alerts.md#davitquorumlost
      - alert: DavitQuorumAtRisk
        expr: davit_cluster_etcd_members_spare == 0 and on (cluster) davit_cluster_etcd_members > 2 unless on (cluster) davit_cluster_operation_running == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "etcd of cluster {{ $labels.cluster }} loses quorum if one more member fails."
          runbook: docs/alerts.md#davitquorumatrisk
      - alert: DavitMemberDown
        expr: davit_cluster_etcd_members_ok < davit_cluster_etcd_members unless on (cluster) davit_cluster_operation_running == 1
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "An etcd member of cluster {{ $labels.cluster }} is unhealthy. Healthy members: {{ $value }}."
          runbook: docs/alerts.md#davitmemberdown
      - alert: DavitServerDown
        expr: davit_cluster_servers_ok < davit_cluster_servers unless on (cluster) davit_cluster_operation_running == 1
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "A K3s server of cluster {{ $labels.cluster }} is not ready. Ready servers: {{ $value }}."
          runbook: docs/alerts.md#davitserverdown
      - alert: DavitWorkerDown
        expr: davit_cluster_workers_ok < davit_cluster_workers unless on (cluster) davit_cluster_operation_running == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A worker of cluster {{ $labels.cluster }} is unhealthy. Healthy workers: {{ $value }}."
          runbook: docs/alerts.md#davitworkerdown
      - alert: DavitNodeNotReady
        expr: max by (cluster, node) (davit_host_node_ready) == 0 unless on (cluster) davit_cluster_operation_running == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.cluster }} is not Ready."
          runbook: docs/alerts.md#davitnodenotready
      - alert: DavitSystemPodsLacking
        expr: davit_cluster_system_pods_lacking > 0 unless on (cluster) davit_cluster_operation_running == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} Pods of {{ $labels.workload }} in kube-system of cluster {{ $labels.cluster }} are not available."
          runbook: docs/alerts.md#davitsystempodslacking
      - alert: DavitLoadBalancerDown
        expr: davit_host_role_ok{role="load-balancer"} == 0 unless on (cluster) davit_cluster_operation_running == 1
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "The load balancer on host {{ $labels.host }} of cluster {{ $labels.cluster }} is unhealthy."
          runbook: docs/alerts.md#davitloadbalancerdown
      - alert: DavitVirtualIpWithoutHolder
        expr: davit_cluster_virtual_ip_holders == 0 unless on (cluster) davit_cluster_operation_running == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "No host has the virtual IP of cluster {{ $labels.cluster }}."
          runbook: docs/alerts.md#davitvirtualipwithoutholder
      - alert: DavitVirtualIpTwoHolders
        expr: davit_cluster_virtual_ip_holders > 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} hosts have the virtual IP of cluster {{ $labels.cluster }} at once."
          runbook: docs/alerts.md#davitvirtualiptwoholders
      - alert: DavitCertificateEnds
        expr: davit_host_certificate_not_after_timestamp_seconds - time() < 14 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Certificate {{ $labels.slot }} of host {{ $labels.host }} in cluster {{ $labels.cluster }} expires in less than 14 days."
          runbook: docs/alerts.md#davitcertificateends
      - alert: DavitDrift
        expr: davit_cluster_host_drift > 0 unless on (cluster) davit_cluster_operation_running == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Host {{ $labels.host }} of cluster {{ $labels.cluster }} has drifted from the applied configuration. Differences: {{ $value }}."
          runbook: docs/alerts.md#davitdrift
      - alert: DavitOperationStuck
        expr: (davit_cluster_operation_running == 1) and (min_over_time(davit_cluster_operation_running[1h]) == 1) and on (cluster) (time() - davit_cluster_operation_started_timestamp_seconds > 3600)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "An operation has been running on cluster {{ $labels.cluster }} for more than an hour."
          runbook: docs/alerts.md#davitoperationstuck
      - alert: DavitOperationNeedsPerson
        expr: davit_cluster_operation_needs_person == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The newest operation on cluster {{ $labels.cluster }} is {{ $labels.state }} and needs attention."
          runbook: docs/alerts.md#davitoperationneedsperson
      - alert: DavitDiskNearlyFull
        expr: davit_host_filesystem_free_bytes / davit_host_filesystem_size_bytes < 0.1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.directory }} of host {{ $labels.host }} is nearly full."
          runbook: docs/alerts.md#davitdisknearlyfull
      - alert: DavitEtcdNearlyFull
        expr: davit_host_etcd_database_bytes / davit_host_etcd_database_quota_bytes > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The etcd database on host {{ $labels.host }} of cluster {{ $labels.cluster }} is near its quota."
          runbook: docs/alerts.md#davitetcdnearlyfull
      - alert: DavitClockOff
        expr: abs(davit_host_clock_offset_seconds) > 5
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The clock of host {{ $labels.host }} is off by {{ $value }} s."
          runbook: docs/alerts.md#davitclockoff
      - alert: DavitVersionOutdated
        expr: davit_cluster_version_outdated{why=~"unsupported|known-holes"} == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.program }} of cluster {{ $labels.cluster }} lacks security fixes ({{ $labels.why }})."
          runbook: docs/alerts.md#davitversionoutdated
      - alert: DavitEtcdSnapshotOld
        expr: time() - davit_etcd_snapshot_last_success_timestamp_seconds > 8 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The newest etcd snapshot of cluster {{ $labels.cluster }} is more than 8 days old."
          runbook: docs/alerts.md#davitetcdsnapshotold
      - alert: DavitEtcdSnapshotNotCopied
        expr: davit_etcd_snapshot_last_success_timestamp_seconds > davit_etcd_snapshot_copy_last_success_timestamp_seconds
        for: 6h
        labels:
          severity: warning
        annotations:
          summary: "The newest etcd snapshot of cluster {{ $labels.cluster }} has had no off-site copy for 6 hours."
          runbook: docs/alerts.md#davitetcdsnapshotnotcopied
      - alert: DavitEtcdSnapshotUntried
        expr: time() - davit_etcd_snapshot_trial_last_success_timestamp_seconds > 3 * 86400
        for: 12h
        labels:
          severity: warning
        annotations:
          summary: "No etcd snapshot of cluster {{ $labels.cluster }} has passed a test restore for several days."
          runbook: docs/alerts.md#davitetcdsnapshotuntried
