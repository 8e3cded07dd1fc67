# Alerts for Prometheus. Add this file to rule_files. docs/servers/monitoring.md describes the metrics.
groups:
  - name: whatnot
    rules:
      - alert: WhatnotHasNoLeader
        expr: (sum(whatnot_leader) or vector(0)) == 0 # if all nodes are down, the sum is empty
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: The cluster has no leader, so clients can't acquire locks or change data.
          description: There is no majority of voters that can reach each other, or Prometheus does not reach the leader. See "When something is wrong" in docs/servers/operations.md.

      - alert: WhatnotIsRecovering
        expr: max(whatnot_recovery_left_seconds and whatnot_leader == 1) > 0
        labels: {severity: critical}
        annotations:
          summary: The cluster has lost its memory, and refuses writes and new locks for {{ $value | humanizeDuration }} more.
          description: If no client still works under an old lock, end the wait with "whatnot admin end-recovery --accept-overlapping-locks".

      - alert: WhatnotNodeNotReady
        expr: whatnot_ready == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not serve clients. Its page /healthz has the reason."

      - alert: WhatnotNodeDown
        expr: up{job="whatnot"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer. A cluster of three nodes can't lose another node now."

      - alert: WhatnotHasOneCopy
        expr: max by (job) (whatnot_copies) == 1 # only elastic instances count copies
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Only one instance of {{ $labels.job }} has the cluster's data. If it crashes, the data is lost."
          description: Run at least three instances. If they run, their logs and readiness() say why they have no copy.

      - alert: WhatnotLeaderChangesOften
        expr: max(changes(whatnot_term[15m])) > 4
        labels: {severity: warning}
        annotations:
          summary: The leader changes often. The machines are too busy, or the network loses messages.
          description: Raise raft.electionTimeoutMillis on all nodes, or give them more CPU.

      - alert: WhatnotStateNearlyFull
        expr: max(whatnot_state_bytes / whatnot_state_max_bytes) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The state uses more than 80 % of its limit. At the limit, the cluster refuses writes.
          description: Give the nodes more heap, or delete elements. Pruning policies delete idle elements automatically.

      - alert: WhatnotCommitsAreSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(whatnot_commit_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 1 % of all changes take longer than half a second.

      # A candidate of a leader election waits for as long as another leads. If you use elections, raise or remove this alert.
      - alert: WhatnotLongWaitForLock
        expr: max(whatnot_oldest_wait_seconds) > 300
        labels: {severity: warning}
        annotations:
          summary: A request has waited for a lock for {{ $value | humanizeDuration }}.
          description: '"whatnot top" shows the locks that requests wait for, and "whatnot queue PATH" shows the holder.'

      - alert: WhatnotCertificateExpiresSoon
        expr: (whatnot_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 24 * 3600
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ $labels.instance }} expires within 14 days, or has expired.
          description: Replace its files. The node reads them again without a restart.

      - alert: WhatnotHasMetABug
        expr: increase(whatnot_observer_failures_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} had an internal error, but continues. Its log has the details. Please report it."
