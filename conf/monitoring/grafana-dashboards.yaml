# Lets Grafana load dashboard.json from a folder. Used by conf/container/compose.yaml.
apiVersion: 1
providers:
  - {name: whatnot, type: file, options: {path: /var/lib/grafana/dashboards}}
