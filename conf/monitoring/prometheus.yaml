# Prometheus for the three nodes of conf/container/compose.yaml. For other clusters, set targets to the addresses in listen.http of the nodes.
global:
  scrape_interval: 10s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: whatnot # the alerts expect this name
    # For nodes with a secret. The file has its key and certificate, which names the host "whatnot".
    scheme: https
    tls_config:
      ca_file: /run/secrets/whatnot
      cert_file: /run/secrets/whatnot
      key_file: /run/secrets/whatnot
      server_name: whatnot
    static_configs:
      - targets: ["n1:7402", "n2:7402", "n3:7402"]
