# Alerts for `feed_node` and `raft_node`. `promtool test rules alerts_test.yml` shows when they fire.
groups:
  - name: replication
    rules:
      - alert: ReplicationLagHigh
        expr: prkdb_replication_lag_seconds > 10
        for: 5m
        annotations:
          summary: "{{ $labels.node_id }} has lacked a change for {{ $value }} s"

      - alert: ReplicationDisconnected
        expr: prkdb_replication_follower_connected == 0
        for: 2m
        annotations:
          summary: "{{ $labels.node_id }} does not reach its leader"

      - alert: ReplicationErrorRate
        # A failing follower backs off to one poll a minute, which is 0.017 errors a second.
        expr: rate(prkdb_replication_sync_errors_total[5m]) > 0.01
        for: 5m
        annotations:
          summary: '{{ $labels.node_id }} fails {{ $value | printf "%.3f" }} times a second'

  - name: nodes
    rules:
      # A dead node shows no metrics at all, so no rule about its metrics fires.
      - alert: NodeDown
        expr: up == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus"

  - name: raft
    rules:
      - alert: RaftNodeSilent
        # Followers hear only the leader, so all is well as long as one node hears all others.
        expr: >
          raft_healthy_nodes < raft_cluster_size
          unless on (job) raft_healthy_nodes == raft_cluster_size
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} hears {{ $value }} nodes, itself included"

      - alert: RaftWithoutLeader
        expr: raft_current_leader == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
