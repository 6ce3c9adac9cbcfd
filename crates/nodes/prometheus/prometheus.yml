# Scrapes the nodes that ../README.md starts. The Raft dashboard expects the job name `raft`.
global:
  scrape_interval: 2s
  evaluation_interval: 2s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: raft
    static_configs:
      - targets: ["127.0.0.1:8080", "127.0.0.1:8081", "127.0.0.1:8082"]

  - job_name: feed
    static_configs:
      - targets: ["127.0.0.1:8180", "127.0.0.1:8181", "127.0.0.1:8182"]
