# promtool test rules davit-alerts.test.yml
rule_files:
  - davit-alerts.yml
evaluation_interval: 15s
tests:
  # the controller goes and comes back
  - interval: 15s
    input_series:
      - series: 'up{job="davit",instance="127.0.0.1:7446"}'
        values: '1x4 0x12 1x20'
    alert_rule_test:
      - eval_time: 1m
        alertname: DavitControllerDown
      - eval_time: 3m
        alertname: DavitControllerDown
        exp_alerts:
          - exp_labels: {job: "davit", instance: "127.0.0.1:7446", severity: critical}
            exp_annotations:
              summary: "The Davit controller does not respond. Clusters keep running, but Davit is not monitoring them."
              runbook: docs/alerts.md#davitcontrollerdown
      - eval_time: 6m
        alertname: DavitControllerDown
  # a controller that nobody scrapes
  - interval: 15s
    input_series:
      - series: 'up{job="other"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 3m
        alertname: DavitControllerDown
        exp_alerts:
          - exp_labels: {job: "davit", severity: critical}
            exp_annotations:
              summary: "The Davit controller does not respond. Clusters keep running, but Davit is not monitoring them."
              runbook: docs/alerts.md#davitcontrollerdown
  # a host goes away and comes back
  - interval: 15s
    input_series:
      - series: 'up{job="davit",instance="127.0.0.1:7446"}'
        values: '1x60'
      - series: 'davit_cluster_host_up{cluster="prod",host="e1"}'
        values: '1x4 0x12 1x20'
      - series: 'davit_cluster_host_up{cluster="prod",host="e2"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 1m
        alertname: DavitHostAway
      - eval_time: 3m
        alertname: DavitHostAway
        exp_alerts:
          - exp_labels: {cluster: "prod", host: "e1", severity: warning}
            exp_annotations:
              summary: "Davit receives no health reports from host e1 of cluster prod."
              runbook: docs/alerts.md#davithostaway
      - eval_time: 6m
        alertname: DavitHostAway
  # while the controller is down no host is said to be away
  - interval: 15s
    input_series:
      - series: 'up{job="davit",instance="127.0.0.1:7446"}'
        values: '1x4 0x40'
      - series: 'davit_cluster_host_up{cluster="prod",host="e1"}'
        values: '1x4 stale _x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: DavitHostAway
  # one of three members stops, then a second
  - interval: 15s
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '0x60'
      - series: 'davit_cluster_etcd_members{cluster="prod"}'
        values: '3x60'
      - series: 'davit_cluster_etcd_members_ok{cluster="prod"}'
        values: '3x4 2x12 1x40'
      - series: 'davit_cluster_etcd_members_spare{cluster="prod"}'
        values: '1x4 0x12 -1x40'
    alert_rule_test:
      - eval_time: 1m
        alertname: DavitMemberDown
      - eval_time: 1m
        alertname: DavitQuorumAtRisk
      - eval_time: 1m
        alertname: DavitQuorumLost
      - eval_time: 3m
        alertname: DavitMemberDown
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: warning}
            exp_annotations:
              summary: "An etcd member of cluster prod is unhealthy. Healthy members: 2."
              runbook: docs/alerts.md#davitmemberdown
      - eval_time: 3m
        alertname: DavitQuorumAtRisk
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: critical}
            exp_annotations:
              summary: "etcd of cluster prod loses quorum if one more member fails."
              runbook: docs/alerts.md#davitquorumatrisk
      - eval_time: 3m
        alertname: DavitQuorumLost
      - eval_time: 6m
        alertname: DavitQuorumLost
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: critical}
            exp_annotations:
              summary: "etcd of cluster prod has lost quorum, so the cluster accepts no changes."
              runbook: docs/alerts.md#davitquorumlost
      - eval_time: 6m
        alertname: DavitQuorumAtRisk
  # a single member has never one to spare
  - interval: 15s
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '0x60'
      - series: 'davit_cluster_etcd_members{cluster="prod"}'
        values: '1x60'
      - series: 'davit_cluster_etcd_members_ok{cluster="prod"}'
        values: '1x60'
      - series: 'davit_cluster_etcd_members_spare{cluster="prod"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 5m
        alertname: DavitQuorumAtRisk
      - eval_time: 5m
        alertname: DavitMemberDown
  # what an operation restarts is no alarm
  - interval: 15s
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '1x60'
      - series: 'davit_cluster_etcd_members{cluster="prod"}'
        values: '3x60'
      - series: 'davit_cluster_etcd_members_ok{cluster="prod"}'
        values: '2x60'
      - series: 'davit_cluster_etcd_members_spare{cluster="prod"}'
        values: '0x60'
      - series: 'davit_cluster_servers{cluster="prod"}'
        values: '3x60'
      - series: 'davit_cluster_servers_ok{cluster="prod"}'
        values: '2x60'
      - series: 'davit_cluster_virtual_ip_holders{cluster="prod"}'
        values: '0x60'
      - series: 'davit_cluster_workers{cluster="prod"}'
        values: '3x60'
      - series: 'davit_cluster_workers_ok{cluster="prod"}'
        values: '2x60'
      - series: 'davit_host_node_ready{cluster="prod",host="s1",node="w1"}'
        values: '0x60'
      - series: 'davit_host_role_ok{cluster="prod",host="e1",role="load-balancer"}'
        values: '0x60'
      - series: 'davit_cluster_etcd_members_spare{cluster="new"}'
        values: '-1x60'
      - series: 'davit_cluster_operation_running{cluster="new"}'
        values: '1x60'
    alert_rule_test:
      - eval_time: 5m
        alertname: DavitMemberDown
      - eval_time: 5m
        alertname: DavitQuorumAtRisk
      - eval_time: 5m
        alertname: DavitServerDown
      - eval_time: 5m
        alertname: DavitVirtualIpWithoutHolder
      - eval_time: 5m
        alertname: DavitQuorumLost
      - eval_time: 5m
        alertname: DavitWorkerDown
      - eval_time: 5m
        alertname: DavitNodeNotReady
      - eval_time: 5m
        alertname: DavitLoadBalancerDown
  # a server stops and comes back
  - interval: 15s
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '0x60'
      - series: 'davit_cluster_servers{cluster="prod"}'
        values: '3x60'
      - series: 'davit_cluster_servers_ok{cluster="prod"}'
        values: '3x4 2x12 3x20'
    alert_rule_test:
      - eval_time: 1m
        alertname: DavitServerDown
      - eval_time: 3m
        alertname: DavitServerDown
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: warning}
            exp_annotations:
              summary: "A K3s server of cluster prod is not ready. Ready servers: 2."
              runbook: docs/alerts.md#davitserverdown
      - eval_time: 6m
        alertname: DavitServerDown
  # a worker stops and comes back
  - interval: 15s
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '0x60'
      - series: 'davit_cluster_workers{cluster="prod"}'
        values: '3x60'
      - series: 'davit_cluster_workers_ok{cluster="prod"}'
        values: '3x4 2x12 3x20'
    alert_rule_test:
      - eval_time: 1m
        alertname: DavitWorkerDown
      - eval_time: 3m
        alertname: DavitWorkerDown
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: warning}
            exp_annotations:
              summary: "A worker of cluster prod is unhealthy. Healthy workers: 2."
              runbook: docs/alerts.md#davitworkerdown
      - eval_time: 6m
        alertname: DavitWorkerDown
  # a node is not Ready if no server says that it is
  - interval: 15s
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '0x60'
      - series: 'davit_host_node_ready{cluster="prod",host="s1",node="w1"}'
        values: '1x4 0x40'
      - series: 'davit_host_node_ready{cluster="prod",host="s2",node="w1"}'
        values: '1x12 0x40'
    alert_rule_test:
      - eval_time: 3m
        alertname: DavitNodeNotReady
      - eval_time: 6m
        alertname: DavitNodeNotReady
        exp_alerts:
          - exp_labels: {cluster: "prod", node: "w1", severity: warning}
            exp_annotations:
              summary: "Node w1 of cluster prod is not Ready."
              runbook: docs/alerts.md#davitnodenotready
  # CoreDNS starts late once, later its image cannot be pulled
  - interval: 15s
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '0x80'
      - series: 'davit_cluster_system_pods_lacking{cluster="prod",workload="coredns"}'
        values: '1x4 _x16 1x60'
    alert_rule_test:
      - eval_time: 4m
        alertname: DavitSystemPodsLacking
      - eval_time: 11m
        alertname: DavitSystemPodsLacking
        exp_alerts:
          - exp_labels: {cluster: "prod", workload: "coredns", severity: warning}
            exp_annotations:
              summary: "1 Pods of coredns in kube-system of cluster prod are not available."
              runbook: docs/alerts.md#davitsystempodslacking
  # a load balancer stops and comes back
  - interval: 15s
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '0x60'
      - series: 'davit_host_role_ok{cluster="prod",host="e1",role="load-balancer"}'
        values: '1x4 0x12 1x20'
      - series: 'davit_host_role_ok{cluster="prod",host="e1",role="etcd"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 1m
        alertname: DavitLoadBalancerDown
      - eval_time: 3m
        alertname: DavitLoadBalancerDown
        exp_alerts:
          - exp_labels: {cluster: "prod", host: "e1", role: "load-balancer", severity: warning}
            exp_annotations:
              summary: "The load balancer on host e1 of cluster prod is unhealthy."
              runbook: docs/alerts.md#davitloadbalancerdown
      - eval_time: 6m
        alertname: DavitLoadBalancerDown
  # the virtual IP is nowhere, then in two places
  - interval: 15s
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '0x60'
      - series: 'davit_cluster_virtual_ip_holders{cluster="prod"}'
        values: '1x4 0x8 1x8 2x20'
    alert_rule_test:
      - eval_time: 1m
        alertname: DavitVirtualIpWithoutHolder
      - eval_time: 2m30s
        alertname: DavitVirtualIpWithoutHolder
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: critical}
            exp_annotations:
              summary: "No host has the virtual IP of cluster prod."
              runbook: docs/alerts.md#davitvirtualipwithoutholder
      - eval_time: 2m30s
        alertname: DavitVirtualIpTwoHolders
      - eval_time: 4m30s
        alertname: DavitVirtualIpWithoutHolder
      - eval_time: 4m30s
        alertname: DavitVirtualIpTwoHolders
      - eval_time: 6m30s
        alertname: DavitVirtualIpTwoHolders
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: critical}
            exp_annotations:
              summary: "2 hosts have the virtual IP of cluster prod at once."
              runbook: docs/alerts.md#davitvirtualiptwoholders
  # a certificate ends in 13 days, another in 15
  - interval: 15s
    input_series:
      - series: 'davit_host_certificate_not_after_timestamp_seconds{cluster="prod",host="e1",role="etcd",slot="etcd.peer"}'
        values: '1123200x60'
      - series: 'davit_host_certificate_not_after_timestamp_seconds{cluster="prod",host="e1",role="etcd",slot="etcd.server"}'
        values: '1296000x60'
    alert_rule_test:
      - eval_time: 6m
        alertname: DavitCertificateEnds
        exp_alerts:
          - exp_labels: {cluster: "prod", host: "e1", role: "etcd", slot: "etcd.peer", severity: warning}
            exp_annotations:
              summary: "Certificate etcd.peer of host e1 in cluster prod expires in less than 14 days."
              runbook: docs/alerts.md#davitcertificateends
  # a file is edited by hand, and put right by an operation; another host stays as applied
  - interval: 15s
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '0x23 1x3 0x20'
      - series: 'davit_cluster_host_drift{cluster="prod",host="e1"}'
        values: '0x4 2x18 2x3 0x20'
      - series: 'davit_cluster_host_drift{cluster="prod",host="e2"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 1m
        alertname: DavitDrift
      - eval_time: 2m
        alertname: DavitDrift
      - eval_time: 4m
        alertname: DavitDrift
        exp_alerts:
          - exp_labels: {cluster: "prod", host: "e1", severity: warning}
            exp_annotations:
              summary: "Host e1 of cluster prod has drifted from the applied configuration. Differences: 2."
              runbook: docs/alerts.md#davitdrift
      - eval_time: 6m15s
        alertname: DavitDrift
      - eval_time: 9m
        alertname: DavitDrift
  # while an operation acts, what it changes is no drift
  - interval: 15s
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '1x40'
      - series: 'davit_cluster_host_drift{cluster="prod",host="e1"}'
        values: '3x40'
    alert_rule_test:
      - eval_time: 8m
        alertname: DavitDrift
  # an operation runs for more than an hour
  - interval: 1m
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '1x100'
      - series: 'davit_cluster_operation_started_timestamp_seconds{cluster="prod"}'
        values: '60x100'
    alert_rule_test:
      - eval_time: 58m
        alertname: DavitOperationStuck
      - eval_time: 70m
        alertname: DavitOperationStuck
        exp_alerts:
          - exp_labels: {cluster: "prod", severity: warning}
            exp_annotations:
              summary: "An operation has been running on cluster prod for more than an hour."
              runbook: docs/alerts.md#davitoperationstuck
  # an operation that was paused until its window opened is not stuck
  - interval: 1m
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '0x60 1x40'
      - series: 'davit_cluster_operation_started_timestamp_seconds{cluster="prod"}'
        values: '60x100'
    alert_rule_test:
      - eval_time: 70m
        alertname: DavitOperationStuck
  # an operation that ended long ago is not stuck
  - interval: 1m
    input_series:
      - series: 'davit_cluster_operation_running{cluster="prod"}'
        values: '0x100'
      - series: 'davit_cluster_operation_started_timestamp_seconds{cluster="prod"}'
        values: '60x100'
    alert_rule_test:
      - eval_time: 70m
        alertname: DavitOperationStuck
  # an operation waits for a person, then goes on
  - interval: 1m
    input_series:
      - series: 'davit_cluster_operation_needs_person{cluster="prod",state="needs_attention"}'
        values: '1x20 stale'
      - series: 'davit_cluster_operation_needs_person{cluster="prod",state="running"}'
        values: '_x20 0x20'
    alert_rule_test:
      - eval_time: 5m
        alertname: DavitOperationNeedsPerson
      - eval_time: 15m
        alertname: DavitOperationNeedsPerson
        exp_alerts:
          - exp_labels: {cluster: "prod", state: "needs_attention", severity: warning}
            exp_annotations:
              summary: "The newest operation on cluster prod is needs_attention and needs attention."
              runbook: docs/alerts.md#davitoperationneedsperson
      - eval_time: 30m
        alertname: DavitOperationNeedsPerson
  # a disk fills up and gets room again
  - interval: 15s
    input_series:
      - series: 'davit_host_filesystem_size_bytes{cluster="prod",host="e1",directory="/var/lib/etcd"}'
        values: '1000x60'
      - series: 'davit_host_filesystem_free_bytes{cluster="prod",host="e1",directory="/var/lib/etcd"}'
        values: '500x4 99x12 101x20'
    alert_rule_test:
      - eval_time: 1m
        alertname: DavitDiskNearlyFull
      - eval_time: 3m
        alertname: DavitDiskNearlyFull
        exp_alerts:
          - exp_labels: {cluster: "prod", host: "e1", directory: "/var/lib/etcd", severity: warning}
            exp_annotations:
              summary: "/var/lib/etcd of host e1 is nearly full."
              runbook: docs/alerts.md#davitdisknearlyfull
      - eval_time: 6m
        alertname: DavitDiskNearlyFull
  # an etcd database grows
  - interval: 15s
    input_series:
      - series: 'davit_host_etcd_database_quota_bytes{cluster="prod",host="e1"}'
        values: '1000x80'
      - series: 'davit_host_etcd_database_bytes{cluster="prod",host="e1"}'
        values: '700x20 900x60'
    alert_rule_test:
      - eval_time: 4m
        alertname: DavitEtcdNearlyFull
      - eval_time: 12m
        alertname: DavitEtcdNearlyFull
        exp_alerts:
          - exp_labels: {cluster: "prod", host: "e1", severity: warning}
            exp_annotations:
              summary: "The etcd database on host e1 of cluster prod is near its quota."
              runbook: docs/alerts.md#davitetcdnearlyfull
  # a clock runs slow, and is set right
  - interval: 15s
    input_series:
      - series: 'davit_host_clock_offset_seconds{cluster="prod",host="e1"}'
        values: '0x4 -7x12 0.2x20'
    alert_rule_test:
      - eval_time: 1m
        alertname: DavitClockOff
      - eval_time: 3m
        alertname: DavitClockOff
        exp_alerts:
          - exp_labels: {cluster: "prod", host: "e1", severity: warning}
            exp_annotations:
              summary: "The clock of host e1 is off by 7 s."
              runbook: docs/alerts.md#davitclockoff
      - eval_time: 6m
        alertname: DavitClockOff
  # a newer patch alone is nothing to wake anybody for
  - interval: 3m
    input_series:
      - series: 'davit_cluster_version_outdated{cluster="prod", program="k3s", why="unsupported"}'
        values: '1x40 stale'
      - series: 'davit_cluster_version_outdated{cluster="test", program="k3s", why="newer-patch"}'
        values: '1x50'
    alert_rule_test:
      - eval_time: 55m
        alertname: DavitVersionOutdated
      - eval_time: 65m
        alertname: DavitVersionOutdated
        exp_alerts:
          - exp_labels: {cluster: "prod", program: "k3s", why: "unsupported", severity: warning}
            exp_annotations:
              summary: "The k3s of cluster prod lacks security fixes (unsupported)."
              runbook: docs/alerts.md#davitversionoutdated
      - eval_time: 130m
        alertname: DavitVersionOutdated
