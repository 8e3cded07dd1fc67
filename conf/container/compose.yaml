# Three nodes in containers, with Prometheus and Grafana. Make their secret once:
#
#   (umask 077; echo "WHATNOT_SECRET='$(docker run --rm --entrypoint whatnot whatnot secret whatnot)'" >conf/container/.env)
#
# Clients in the same container network connect with it to n1:7400,n2:7400,n3:7400. On this machine, Grafana is at
# http://localhost:3000, and the console at https://localhost:7402; docs/servers/security.md says how a browser gets in.
name: whatnot

x-node: &node
  image: whatnot
  restart: unless-stopped
  stop_grace_period: 20s

x-nodes: &nodes
  WHATNOT_SECRET: ${WHATNOT_SECRET:?make a secret first, as the top of compose.yaml shows}
  WHATNOT_NODES: n1=n1:7400/n1:7401,n2=n2:7400/n2:7401,n3=n3:7400/n3:7401

services:
  n1:
    <<: *node
    environment: {<<: *nodes, WHATNOT_NODE: n1}
    volumes: ["n1:/var/lib/whatnot"]
    ports: ["127.0.0.1:7402:7402"]
  n2:
    <<: *node
    environment: {<<: *nodes, WHATNOT_NODE: n2}
    volumes: ["n2:/var/lib/whatnot"]
  n3:
    <<: *node
    environment: {<<: *nodes, WHATNOT_NODE: n3}
    volumes: ["n3:/var/lib/whatnot"]

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    volumes:
      - ../monitoring/prometheus.yaml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - prometheus:/prometheus
    secrets: [whatnot]
  # Everybody on this machine can view the dashboard. To change it, log in as admin.
  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    environment: {GF_AUTH_ANONYMOUS_ENABLED: "true"}
    volumes:
      - ../monitoring/grafana-datasource.yaml:/etc/grafana/provisioning/datasources/whatnot.yaml:ro
      - ../monitoring/grafana-dashboards.yaml:/etc/grafana/provisioning/dashboards/whatnot.yaml:ro
      - ../monitoring/dashboard.json:/var/lib/grafana/dashboards/whatnot.json:ro
    ports: ["127.0.0.1:3000:3000"]

secrets:
  whatnot: {environment: WHATNOT_SECRET}

volumes: {n1: , n2: , n3: , prometheus: }
