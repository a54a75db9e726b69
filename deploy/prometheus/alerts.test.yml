# promtool test rules alerts.test.yml
rule_files:
  - alerts.yml
evaluation_interval: 15s
tests:
  # Prometheus finds the nodes through the annotations of their pods, so the job has another name and other targets.
  - interval: 15s
    input_series:
      - { series: 'ringleader_build_info{job="pods", instance="a"}', values: "1 1 1 1 stale" }
      - { series: 'ringleader_build_info{job="pods", instance="b"}', values: "1 1 1 1 1 1 stale" }
      - { series: 'up{job="pods", instance="a"}', values: "1 1 1 1 0x200" }
      - { series: 'up{job="pods", instance="b"}', values: "1 1 1 1 1 1 0x200" }
      - { series: 'up{job="pods", instance="another application"}', values: "0x200" }
    alert_rule_test:
      - { eval_time: 75s, alertname: RingleaderAllDown, exp_alerts: [] }
      - eval_time: 2m
        alertname: RingleaderAllDown
        exp_alerts:
          - exp_labels: { job: pods, severity: critical }
            exp_annotations: { summary: "No node of pods answers." }
      - eval_time: 50m
        alertname: RingleaderAllDown
        exp_alerts:
          - exp_labels: { job: pods, severity: critical }
            exp_annotations: { summary: "No node of pods answers." }
      - eval_time: 2m
        alertname: RingleaderNodeDown
        exp_alerts:
          - exp_labels: { job: pods, instance: a, severity: warning }
            exp_annotations: { summary: "a does not answer. Another failure may stop partitions." }
  # The pods of all nodes have vanished, and their targets with them.
  - interval: 15s
    input_series:
      - { series: 'ringleader_build_info{job="pods", instance="a"}', values: "1 1 stale" }
      - { series: 'up{job="pods", instance="a"}', values: "1 1 stale" }
    alert_rule_test:
      - eval_time: 2m
        alertname: RingleaderAllDown
        exp_alerts:
          - exp_labels: { job: pods, severity: critical }
            exp_annotations: { summary: "No node of pods answers." }
  # Prometheus has never reached a node.
  - interval: 15s
    input_series:
      - { series: 'up{job="ringleader", instance="a"}', values: "0x20" }
    alert_rule_test:
      - eval_time: 2m
        alertname: RingleaderAllDown
        exp_alerts:
          - exp_labels: { job: ringleader, severity: critical }
            exp_annotations: { summary: "No node of ringleader answers." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_build_info{job="ringleader", instance="b"}', values: "1x40" }
      - { series: 'ringleader_node_reached{job="ringleader", instance="b", node="3"}', values: "1 1 0x40" }
    alert_rule_test:
      - { eval_time: 5m, alertname: RingleaderNodeMissing, exp_alerts: [] }
      - eval_time: 6m
        alertname: RingleaderNodeMissing
        exp_alerts:
          - exp_labels: { job: ringleader, node: "3", severity: warning }
            exp_annotations: { summary: "No other node reaches node 3 of ringleader. Another failure may stop partitions." }
  # Partition 1 gets another leader. All nodes with a replica of partition 2 die.
  - interval: 15s
    input_series:
      - { series: 'ringleader_raft_leader{job="ringleader", instance="a", partition="1"}', values: "1 0 0 0 0 0 0 0" }
      - { series: 'ringleader_raft_leader{job="ringleader", instance="b", partition="1"}', values: "0 0 0 0 0 1x10" }
      - { series: 'ringleader_raft_leader{job="ringleader", instance="a", partition="2"}', values: "1 1 1 1 1 1 stale" }
    alert_rule_test:
      - { eval_time: 15s, alertname: RingleaderNoLeader, exp_alerts: [] }
      - eval_time: 45s
        alertname: RingleaderNoLeader
        exp_alerts:
          - exp_labels: { job: ringleader, partition: "1", severity: critical }
            exp_annotations: { summary: "Partition 1 of ringleader has no leader: its keys can be neither read nor written." }
      - { eval_time: 90s, alertname: RingleaderNoLeader, exp_alerts: [] }
      - eval_time: 2m
        alertname: RingleaderNoLeader
        exp_alerts:
          - exp_labels: { job: ringleader, partition: "2", severity: critical }
            exp_annotations: { summary: "Partition 2 of ringleader has no leader: its keys can be neither read nor written." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_ready{job="ringleader", instance="a"}', values: "1 0x10" }
    alert_rule_test:
      - { eval_time: 1m, alertname: RingleaderNotReady, exp_alerts: [] }
      - eval_time: 90s
        alertname: RingleaderNotReady
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: critical }
            exp_annotations: { summary: "a runs and serves no clients." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_commands_total{job="ringleader", instance="a", command="get", outcome="failed"}', values: "0x20 1+1x40" }
    alert_rule_test:
      - { eval_time: 5m, alertname: RingleaderCommandsFail, exp_alerts: [] }
      - eval_time: 8m
        alertname: RingleaderCommandsFail
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: warning }
            exp_annotations: { summary: "Clients of a are answered SERVER_ERROR." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_raft_follower_lag_entries{job="ringleader", instance="a", partition="1", node="2"}', values: "1000x4 2000x40" }
    alert_rule_test:
      - { eval_time: 5m, alertname: RingleaderReplicaBehind, exp_alerts: [] }
      - eval_time: 7m
        alertname: RingleaderReplicaBehind
        exp_alerts:
          - exp_labels: { job: ringleader, node: "2", severity: warning }
            exp_annotations: { summary: "Node 2 of ringleader is 2000 entries behind a leader." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_raft_elections_total{job="ringleader", instance="a", partition="1"}', values: "0x20 1+1x40" }
    alert_rule_test:
      - { eval_time: 5m, alertname: RingleaderElections, exp_alerts: [] }
      - eval_time: 10m
        alertname: RingleaderElections
        exp_alerts:
          - exp_labels: { job: ringleader, partition: "1", severity: warning }
            exp_annotations: { summary: "Partition 1 of ringleader changes its leader again and again." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_fsync_duration_seconds_bucket{job="ringleader", instance="a", le="0.1"}', values: "0x60" }
      - { series: 'ringleader_fsync_duration_seconds_bucket{job="ringleader", instance="a", le="0.2"}', values: "0+100x60" }
      - { series: 'ringleader_fsync_duration_seconds_bucket{job="ringleader", instance="a", le="+Inf"}', values: "0+100x60" }
    alert_rule_test:
      - { eval_time: 4m, alertname: RingleaderFsyncSlow, exp_alerts: [] }
      - eval_time: 10m
        alertname: RingleaderFsyncSlow
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: warning }
            exp_annotations: { summary: "A hundredth of the fsyncs of a take 199ms or longer; writes wait for them." }
  - interval: 1m
    input_series:
      - { series: 'ringleader_limp_seconds{job="ringleader", instance="a"}', values: "0 0.2x10" }
      - { series: 'ringleader_limp_seconds{job="ringleader", instance="b"}', values: "0 0.2 0.2 0x8" }
    alert_rule_test:
      - { eval_time: 5m, alertname: RingleaderNodeLimps, exp_alerts: [] }
      - eval_time: 7m
        alertname: RingleaderNodeLimps
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: warning }
            exp_annotations: { summary: "a answers 200ms later than the other nodes, so they lead its partitions." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_disk_hangs_seconds{job="ringleader", instance="a"}', values: "0 0 2+15x10" }
    alert_rule_test:
      - { eval_time: 15s, alertname: RingleaderDiskHangs, exp_alerts: [] }
      - eval_time: 45s
        alertname: RingleaderDiskHangs
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: critical }
            exp_annotations: { summary: "The disk of a does not answer." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_files_gone{job="ringleader", instance="a"}', values: "0 0 1x10" }
      - { series: 'ringleader_disk_full{job="ringleader", instance="a"}', values: "0 0 1x10" }
    alert_rule_test:
      - { eval_time: 15s, alertname: RingleaderFilesGone, exp_alerts: [] }
      - { eval_time: 45s, alertname: RingleaderDiskFull, exp_alerts: [] }
      - eval_time: 45s
        alertname: RingleaderFilesGone
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: critical }
            exp_annotations: { summary: "Files of a were deleted or replaced. Make a backup before you stop any node." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_disk_usable_bytes{job="ringleader", instance="a"}', values: "900 900 500 300 100x10" }
      - { series: 'ringleader_disk_wanted_bytes{job="ringleader", instance="a"}', values: "200x15" }
    alert_rule_test:
      - { eval_time: 45s, alertname: RingleaderDiskNearlyFull, exp_alerts: [] }
      - eval_time: 105s
        alertname: RingleaderDiskNearlyFull
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: warning }
            exp_annotations: { summary: "The disk of a has 100B left." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_disk_full{job="ringleader", instance="a"}', values: "0 1 1" }
    alert_rule_test:
      - { eval_time: 0s, alertname: RingleaderDiskFull, exp_alerts: [] }
      - eval_time: 15s
        alertname: RingleaderDiskFull
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: critical }
            exp_annotations: { summary: "The log of a has no room to go on." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_items_bytes{job="ringleader", instance="a"}', values: "50x4 95x40" }
      - { series: 'ringleader_items_limit_bytes{job="ringleader", instance="a"}', values: "100x45" }
      - { series: 'ringleader_items_bytes{job="ringleader", instance="cache"}', values: "97x45" }
      - { series: 'ringleader_items_cached_bytes{job="ringleader", instance="cache"}', values: "50x45" }
      - { series: 'ringleader_items_limit_bytes{job="ringleader", instance="cache"}', values: "100x45" }
    alert_rule_test:
      - { eval_time: 5m, alertname: RingleaderMemoryNearLimit, exp_alerts: [] }
      - eval_time: 7m
        alertname: RingleaderMemoryNearLimit
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: warning }
            exp_annotations: { summary: "a uses 95% of its memory; when it is full, writes are refused." }
  # Clients write, so the size of the partitions changes all the time.
  - interval: 15s
    input_series:
      - { series: 'ringleader_moves{job="ringleader", instance="a"}', values: "4x40 3x160" }
      - { series: 'ringleader_moves_left_bytes{job="ringleader", instance="a"}', values: "600+1x200" }
    alert_rule_test:
      - { eval_time: 30m, alertname: RingleaderMoveStuck, exp_alerts: [] }
      - eval_time: 46m
        alertname: RingleaderMoveStuck
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: warning }
            exp_annotations: { summary: "a cannot bring 3 partitions to where the ring wants them." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_partition_state_differences_total{job="ringleader", instance="a", partition="1"}', values: "0 0 0 1x10" }
    alert_rule_test:
      - { eval_time: 30s, alertname: RingleaderReplicasDiffer, exp_alerts: [] }
      - eval_time: 1m
        alertname: RingleaderReplicasDiffer
        exp_alerts:
          - exp_labels: { job: ringleader, partition: "1", severity: critical }
            exp_annotations: { summary: "Replicas of partition 1 of ringleader had different states. The memory of a machine may be broken." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_damaged_files_total{job="ringleader", instance="a"}', values: "0 0 0 1x10" }
    alert_rule_test:
      - { eval_time: 30s, alertname: RingleaderDamageFound, exp_alerts: [] }
      - eval_time: 1m
        alertname: RingleaderDamageFound
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: critical }
            exp_annotations: { summary: "a has found a damaged file. Its disk may be about to fail." }
  # Each of three nodes has 40 % of its connections in use, and later 80 %. A cluster of one node has 50 %.
  - interval: 15s
    input_series:
      - { series: 'ringleader_client_connections{job="ringleader", instance="a"}', values: "400x40 800x40" }
      - { series: 'ringleader_client_connections_limit{job="ringleader", instance="a"}', values: "1000x81" }
      - { series: 'ringleader_client_connections{job="ringleader", instance="b"}', values: "400x40 800x40" }
      - { series: 'ringleader_client_connections_limit{job="ringleader", instance="b"}', values: "1000x81" }
      - { series: 'ringleader_client_connections{job="ringleader", instance="c"}', values: "400x40 800x40" }
      - { series: 'ringleader_client_connections_limit{job="ringleader", instance="c"}', values: "1000x81" }
      - { series: 'ringleader_node_reached{job="ringleader", instance="a", node="2"}', values: "1x81" }
      - { series: 'ringleader_node_reached{job="ringleader", instance="a", node="3"}', values: "1x81" }
      - { series: 'ringleader_client_connections{job="single", instance="d"}', values: "500x81" }
      - { series: 'ringleader_client_connections_limit{job="single", instance="d"}', values: "1000x81" }
    alert_rule_test:
      - { eval_time: 10m, alertname: RingleaderConnectionsNearLimit, exp_alerts: [] }
      - eval_time: 16m
        alertname: RingleaderConnectionsNearLimit
        exp_alerts:
          - exp_labels: { job: ringleader, severity: warning }
            exp_annotations: { summary: "The clients of ringleader need 120% of the connections that are left if one node fails." }
  - interval: 15s
    input_series:
      - { series: 'ringleader_client_connections_refused_total{job="ringleader", instance="a"}', values: "7x4 400x40" }
    alert_rule_test:
      - { eval_time: 1m, alertname: RingleaderClientsRefused, exp_alerts: [] }
      - eval_time: 75s
        alertname: RingleaderClientsRefused
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: critical }
            exp_annotations: { summary: "a refuses clients, because it has too many connections." }
      - { eval_time: 7m, alertname: RingleaderClientsRefused, exp_alerts: [] }
  # New series. Node a has its first failed commands after 10 minutes. Prometheus begins to ask node b, whose failures are old.
  - interval: 15s
    input_series:
      - { series: 'up{job="ringleader", instance="a"}', values: "1x200" }
      - { series: 'up{job="ringleader", instance="b"}', values: "_x40 1x160" }
      - { series: 'ringleader_commands_total{job="ringleader", instance="a", command="set", outcome="failed"}', values: "_x40 900x160" }
      - { series: 'ringleader_commands_total{job="ringleader", instance="b", command="set", outcome="failed"}', values: "_x40 900x160" }
      - { series: 'ringleader_moves{job="ringleader", instance="b"}', values: "_x40 4x160" }
      - { series: 'ringleader_damaged_files_total{job="ringleader", instance="b"}', values: "_x40 1x160" }
      - { series: 'ringleader_partition_state_differences_total{job="ringleader", instance="a", partition="1"}', values: "_x40 1x160" }
    alert_rule_test:
      - eval_time: 13m
        alertname: RingleaderCommandsFail
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: warning }
            exp_annotations: { summary: "Clients of a are answered SERVER_ERROR." }
      - { eval_time: 16m, alertname: RingleaderCommandsFail, exp_alerts: [] }
      - { eval_time: 44m, alertname: RingleaderMoveStuck, exp_alerts: [] }
      - eval_time: 46m
        alertname: RingleaderMoveStuck
        exp_alerts:
          - exp_labels: { job: ringleader, instance: b, severity: warning }
            exp_annotations: { summary: "b cannot bring 4 partitions to where the ring wants them." }
      - eval_time: 11m
        alertname: RingleaderDamageFound
        exp_alerts:
          - exp_labels: { job: ringleader, instance: b, severity: critical }
            exp_annotations: { summary: "b has found a damaged file. Its disk may be about to fail." }
      - eval_time: 11m
        alertname: RingleaderReplicasDiffer
        exp_alerts:
          - exp_labels: { job: ringleader, partition: "1", severity: critical }
            exp_annotations: { summary: "Replicas of partition 1 of ringleader had different states. The memory of a machine may be broken." }
  # A proxy dies. Its job has a name like a job of nodes, but it does not count as a node.
  - interval: 15s
    input_series:
      - { series: 'up{job="ringleader-pods", instance="p"}', values: "1 1 0x40" }
      - { series: 'ringleader_proxy_build_info{job="ringleader-pods", instance="p"}', values: "1 1 stale" }
      - { series: 'up{job="pods", instance="another application"}', values: "0x40" }
    alert_rule_test:
      - { eval_time: 75s, alertname: RingleaderProxyDown, exp_alerts: [] }
      - eval_time: 90s
        alertname: RingleaderProxyDown
        exp_alerts:
          - exp_labels: { job: ringleader-pods, instance: p, severity: critical }
            exp_annotations: { summary: "The proxy p does not answer, so its application may have no database." }
      - { eval_time: 10m, alertname: RingleaderNodeDown, exp_alerts: [] }
      - { eval_time: 10m, alertname: RingleaderAllDown, exp_alerts: [] }
      - { eval_time: 10m, alertname: RingleaderProxyRefused, exp_alerts: [] }
  # A password has changed on the nodes. After its restart, node 1 refuses the proxy until the proxy gets the new password.
  - interval: 15s
    input_series:
      - { series: 'up{job="proxies", instance="p"}', values: "1x40" }
      - { series: 'ringleader_proxy_build_info{job="proxies", instance="p"}', values: "1x40" }
      - { series: 'ringleader_proxy_links_refused{job="proxies", instance="p"}', values: "0 0 1x18 0x20" }
    alert_rule_test:
      - { eval_time: 75s, alertname: RingleaderProxyRefused, exp_alerts: [] }
      - eval_time: 90s
        alertname: RingleaderProxyRefused
        exp_alerts:
          - exp_labels: { job: proxies, instance: p, severity: warning }
            exp_annotations: { summary: "Nodes refuse the proxy p. Restart no other node, or the proxy may lose its last link." }
      - { eval_time: 90s, alertname: RingleaderProxyDown, exp_alerts: [] }
      - { eval_time: 6m, alertname: RingleaderProxyRefused, exp_alerts: [] }
  # A node dies, in a job that also has a proxy.
  - interval: 15s
    input_series:
      - { series: 'up{job="ringleader", instance="a"}', values: "1 1 0x40" }
      - { series: 'ringleader_build_info{job="ringleader", instance="a"}', values: "1 1 stale" }
      - { series: 'up{job="ringleader", instance="p"}', values: "1x42" }
      - { series: 'ringleader_proxy_build_info{job="ringleader", instance="p"}', values: "1x42" }
      - { series: 'ringleader_proxy_links_refused{job="ringleader", instance="p"}', values: "0x42" }
      - { series: 'ringleader_proxy_node_reached{job="ringleader", instance="p", node="1"}', values: "1 1 0x40" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RingleaderProxyDown, exp_alerts: [] }
      - { eval_time: 2m, alertname: RingleaderProxyRefused, exp_alerts: [] }
      - { eval_time: 10m, alertname: RingleaderProxyDown, exp_alerts: [] }
      - { eval_time: 10m, alertname: RingleaderProxyRefused, exp_alerts: [] }
      - eval_time: 2m
        alertname: RingleaderNodeDown
        exp_alerts:
          - exp_labels: { job: ringleader, instance: a, severity: warning }
            exp_annotations: { summary: "a does not answer. Another failure may stop partitions." }
  # A rolling restart: two nodes are down for two minutes each, and then the proxy for 45 s. One refusal passes at once.
  - interval: 15s
    input_series:
      - { series: 'up{job="pods", instance="a"}', values: "1 0x7 1x20" }
      - { series: 'ringleader_build_info{job="pods", instance="a"}', values: "1 stale _x7 1x20" }
      - { series: 'up{job="pods", instance="b"}', values: "1x9 0x7 1x11" }
      - { series: 'ringleader_build_info{job="pods", instance="b"}', values: "1x9 stale _x7 1x11" }
      - { series: 'up{job="pods", instance="p"}', values: "1x19 0 0 0 1x6" }
      - { series: 'ringleader_proxy_build_info{job="pods", instance="p"}', values: "1x19 stale _ _ 1x6" }
      - { series: 'ringleader_proxy_links_refused{job="pods", instance="p"}', values: "0x8 1 0x9 stale _ _ 0x6" }
      - { series: 'ringleader_proxy_node_reached{job="pods", instance="p", node="1"}', values: "1 0x8 1x9" }
      - { series: 'ringleader_proxy_node_reached{job="pods", instance="p", node="2"}', values: "1x9 0x7 1 1" }
    alert_rule_test:
      - { eval_time: 135s, alertname: RingleaderProxyDown, exp_alerts: [] }
      - { eval_time: 135s, alertname: RingleaderProxyRefused, exp_alerts: [] }
      - { eval_time: 255s, alertname: RingleaderProxyDown, exp_alerts: [] }
      - { eval_time: 255s, alertname: RingleaderProxyRefused, exp_alerts: [] }
      - { eval_time: 330s, alertname: RingleaderProxyDown, exp_alerts: [] }
      - { eval_time: 330s, alertname: RingleaderProxyRefused, exp_alerts: [] }
      - { eval_time: 6m, alertname: RingleaderProxyDown, exp_alerts: [] }
      - { eval_time: 6m, alertname: RingleaderProxyRefused, exp_alerts: [] }
  # A refused proxy stops, and leaves service discovery 30 s later.
  - interval: 15s
    input_series:
      - { series: 'up{job="pods", instance="p"}', values: "1 1 0 0 stale" }
      - { series: 'ringleader_proxy_build_info{job="pods", instance="p"}', values: "1 1 stale" }
      - { series: 'ringleader_proxy_links_refused{job="pods", instance="p"}', values: "1 1 stale" }
    alert_rule_test:
      - { eval_time: 90s, alertname: RingleaderProxyDown, exp_alerts: [] }
      - { eval_time: 90s, alertname: RingleaderProxyRefused, exp_alerts: [] }
      - { eval_time: 10m, alertname: RingleaderProxyDown, exp_alerts: [] }
      - { eval_time: 10m, alertname: RingleaderProxyRefused, exp_alerts: [] }
  # The repartition of "planned" is seen once. The command for "left" was killed, and node a restarts meanwhile.
  - interval: 15s
    input_series:
      - { series: 'ringleader_partitions_closed{job="planned", instance="a"}', values: "0 16 0x20" }
      - { series: 'ringleader_partitions_closed{job="left", instance="a"}', values: "0 16x4 0 0 16x20" }
      - { series: 'ringleader_partitions_closed{job="left", instance="b"}', values: "0 16x30" }
    alert_rule_test:
      - { eval_time: 1m, alertname: RingleaderRepartitionUnfinished, exp_alerts: [] }
      - eval_time: 1m45s
        alertname: RingleaderRepartitionUnfinished
        exp_alerts:
          - exp_labels: { severity: critical, job: left }
            exp_annotations:
              summary: "Clients of left get errors, because a repartition is unfinished. Unless its command still runs, repeat it."
  # The first panels of the dashboard, while node b is down and then both nodes. The proxy p does not count as a node.
  - interval: 15s
    input_series:
      - { series: 'ringleader_ready{job="ringleader", instance="p"}', values: "1x200" }
      - { series: 'ringleader_build_info{job="ringleader", instance="a"}', values: "1x8 stale" }
      - { series: 'ringleader_ready{job="ringleader", instance="a"}', values: "1x8 stale" }
      - { series: 'ringleader_node_reached{job="ringleader", instance="a", node="2"}', values: "0x8 stale" }
      - { series: 'ringleader_raft_leader{job="ringleader", instance="a", partition="1"}', values: "1x8 stale" }
      - { series: 'ringleader_raft_leader{job="ringleader", instance="a", partition="2"}', values: "0x8 stale" }
    promql_expr_test:
      - expr: '1 + (max(count by (instance) (ringleader_node_reached{job="ringleader"})) or max(count by (instance) (last_over_time(ringleader_node_reached{job="ringleader"}[1d]))) or vector(0)) - (sum(ringleader_ready{job="ringleader"} and on (instance) ringleader_build_info{job="ringleader"}) or vector(0))'
        eval_time: 1m
        exp_samples: [{ value: 1 }]
      - expr: 'count(count by (partition) (last_over_time(ringleader_raft_leader{job="ringleader"}[1d]))) - (count(count by (partition) (ringleader_raft_leader{job="ringleader"} == 1)) or vector(0))'
        eval_time: 1m
        exp_samples: [{ value: 1 }]
      - expr: '1 + (max(count by (instance) (ringleader_node_reached{job="ringleader"})) or max(count by (instance) (last_over_time(ringleader_node_reached{job="ringleader"}[1d]))) or vector(0)) - (sum(ringleader_ready{job="ringleader"} and on (instance) ringleader_build_info{job="ringleader"}) or vector(0))'
        eval_time: 50m
        exp_samples: [{ value: 2 }]
      - expr: 'count(count by (partition) (last_over_time(ringleader_raft_leader{job="ringleader"}[1d]))) - (count(count by (partition) (ringleader_raft_leader{job="ringleader"} == 1)) or vector(0))'
        eval_time: 50m
        exp_samples: [{ value: 2 }]
