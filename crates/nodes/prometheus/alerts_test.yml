# The leader dies after two minutes. Then the lag grows, and after a while somebody hears of it.
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - interval: 1m
    input_series:
      - series: prkdb_replication_lag_seconds{node_id="follower-1"}
        values: 0 0 60 120 180 240 300 360 420 480
      - series: prkdb_replication_follower_connected{node_id="follower-1"}
        values: 1 1 0 0 0 0 0 0 0 0
    alert_rule_test:
      - eval_time: 3m
        alertname: ReplicationDisconnected
        exp_alerts: []
      - eval_time: 4m
        alertname: ReplicationDisconnected
        exp_alerts:
          - exp_labels: {node_id: follower-1}
            exp_annotations: {summary: follower-1 does not reach its leader}
      - eval_time: 6m
        alertname: ReplicationLagHigh
        exp_alerts: []
      - eval_time: 8m
        alertname: ReplicationLagHigh
        exp_alerts:
          - exp_labels: {node_id: follower-1}
            exp_annotations: {summary: follower-1 has lacked a change for 420 s}
  # A collection that is not registered: each question fails, but the leader answers.
  - interval: 1m
    input_series:
      - series: prkdb_replication_sync_errors_total{node_id="follower-2"}
        values: 0+1x20
    alert_rule_test:
      - eval_time: 4m
        alertname: ReplicationErrorRate
        exp_alerts: []
      - eval_time: 12m
        alertname: ReplicationErrorRate
        exp_alerts:
          - exp_labels: {node_id: follower-2}
            exp_annotations: {summary: follower-2 fails 0.017 times a second}
  # A follower dies after two minutes: its series end, and only `up` is left.
  - interval: 1m
    input_series:
      - series: up{job="feed", instance="localhost:8081"}
        values: 1 1 0 0 0 0
      - series: prkdb_replication_lag_seconds{node_id="follower-1"}
        values: 0 0 stale
      - series: prkdb_replication_follower_connected{node_id="follower-1"}
        values: 1 1 stale
    alert_rule_test:
      - eval_time: 1m
        alertname: NodeDown
        exp_alerts: []
      - eval_time: 4m
        alertname: NodeDown
        exp_alerts:
          - exp_labels: {job: feed, instance: "localhost:8081"}
            exp_annotations: {summary: "localhost:8081 does not answer Prometheus"}
  # The same in a Raft cluster, as the leader sees it; then the leader loses its majority.
  - interval: 1m
    input_series:
      - series: raft_cluster_size{instance="localhost:8080"}
        values: 3x9
      - series: raft_healthy_nodes{instance="localhost:8080"}
        values: 3 3 2 2 2 2 1 1 1 1
      - series: raft_current_leader{instance="localhost:8080"}
        values: 1 1 1 1 1 1 0 0 0 0
    alert_rule_test:
      - eval_time: 2m
        alertname: RaftNodeSilent
        exp_alerts: []
      - eval_time: 4m
        alertname: RaftNodeSilent
        exp_alerts:
          - exp_labels: {instance: "localhost:8080"}
            exp_annotations: {summary: "localhost:8080 hears 2 nodes, itself included"}
      - eval_time: 5m
        alertname: RaftWithoutLeader
        exp_alerts: []
      - eval_time: 8m
        alertname: RaftWithoutLeader
        exp_alerts:
          - exp_labels: {instance: "localhost:8080"}
            exp_annotations: {summary: "localhost:8080 knows no leader"}
  # In a healthy cluster, a follower hears only the leader.
  - interval: 1m
    input_series:
      - series: raft_cluster_size{job="raft", instance="leader"}
        values: 3x5
      - series: raft_healthy_nodes{job="raft", instance="leader"}
        values: 3x5
      - series: raft_cluster_size{job="raft", instance="follower"}
        values: 3x5
      - series: raft_healthy_nodes{job="raft", instance="follower"}
        values: 2x5
    alert_rule_test:
      - eval_time: 4m
        alertname: RaftNodeSilent
        exp_alerts: []
