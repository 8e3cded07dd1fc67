# Tests of conf/monitoring/alerts.yaml; scripts/checks/alerts runs them.
rule_files: [../../../../conf/monitoring/alerts.yaml]
evaluation_interval: 15s

tests:
  - name: a healthy cluster without TLS raises no alert
    interval: 1m
    input_series:
      - {series: 'up{job="whatnot", instance="n1"}', values: 1x20}
      - {series: 'whatnot_leader{instance="n1"}', values: 1x20}
      - {series: 'whatnot_ready{instance="n1"}', values: 1x20}
      - {series: 'whatnot_recovery_left_seconds{instance="n1"}', values: 0x20}
      - {series: 'whatnot_oldest_wait_seconds{instance="n1"}', values: 20x20}
      - {series: 'whatnot_certificate_expiry_timestamp_seconds{instance="n1"}', values: 0x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 20m, exp_samples: []}

  - name: the critical alert fires when all nodes are down
    interval: 1m
    input_series:
      - {series: 'whatnot_leader{instance="n1"}', values: 1 1 stale}
      - {series: 'whatnot_leader{instance="n2"}', values: 0 0 stale}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 1m, exp_samples: []}
      - expr: ALERTS
        eval_time: 3m
        exp_samples:
          - {labels: 'ALERTS{alertname="WhatnotHasNoLeader", alertstate="firing", severity="critical"}', value: 1}

  - name: a recovery is critical while the leader reports it
    interval: 1m
    input_series:
      - {series: 'whatnot_leader{instance="n1"}', values: 1x3}
      - {series: 'whatnot_leader{instance="n2"}', values: 0x3}
      - {series: 'whatnot_recovery_left_seconds{instance="n1"}', values: 4060 4000 0 0}
      - {series: 'whatnot_recovery_left_seconds{instance="n2"}', values: 4060x3}
    alert_rule_test:
      - alertname: WhatnotIsRecovering
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: The cluster has lost its memory, and refuses writes and new locks for 1h 6m 40s more.
              description: If no client still works under an old lock, end the wait with "whatnot admin end-recovery --accept-overlapping-locks".
      - {alertname: WhatnotIsRecovering, eval_time: 3m, exp_alerts: []}

  - name: a wait of more than five minutes is a warning
    interval: 1m
    input_series:
      - {series: 'whatnot_leader{instance="n1"}', values: 1x10}
      - {series: 'whatnot_oldest_wait_seconds{instance="n1"}', values: 0+60x10}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 5m, exp_samples: []}
      - expr: ALERTS
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="WhatnotLongWaitForLock", alertstate="firing", severity="warning"}', value: 1}

  - name: only the certificate with less than 14 days left is a warning
    interval: 1m
    input_series:
      - {series: 'whatnot_leader{instance="n1"}', values: 1x2}
      - {series: 'whatnot_certificate_expiry_timestamp_seconds{instance="n1"}', values: 1123200x2} # day 13
      - {series: 'whatnot_certificate_expiry_timestamp_seconds{instance="n2"}', values: 1296000x2} # day 15
    promql_expr_test:
      - expr: ALERTS
        eval_time: 1m
        exp_samples:
          - {labels: 'ALERTS{alertname="WhatnotCertificateExpiresSoon", alertstate="firing", instance="n1", severity="warning"}', value: 1}

  - name: only an elastic cluster that has had one copy for a minute is a warning
    interval: 1m
    input_series:
      - {series: 'whatnot_leader{instance="n1"}', values: 1x3}
      - {series: 'whatnot_copies{job="whatnot", instance="n1"}', values: 0x3}
      - {series: 'whatnot_copies{job="shop", instance="a"}', values: 3 1 1 1}
      - {series: 'whatnot_copies{job="cart", instance="cut-off"}', values: 1x3}
      - {series: 'whatnot_copies{job="cart", instance="b"}', values: 2x3}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1m, exp_samples: []}
      - expr: ALERTS
        eval_time: 3m
        exp_samples:
          - {labels: 'ALERTS{alertname="WhatnotHasOneCopy", alertstate="firing", job="shop", severity="warning"}', value: 1}
