# Alert rules for Prometheus, on what `systole metrics` writes. Each says in its summary what to do next.
groups:
  - name: systole
    rules:
      - alert: NobodyCanWrite
        expr: max by (cluster, database) (systole_primary) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.database }} of {{ $labels.cluster }} has no primary. On any of its nodes: systole why"
      - alert: NoNodeMayFail
        expr: min by (cluster, database) (systole_spare_nodes) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.database }} of {{ $labels.cluster }}: if one more node fails, nobody can write. On any of its nodes: systole"
      - alert: NewCommitsOnOneNodeOnly
        expr: max by (cluster, database, node) (systole_state{state="primary, alone"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} has no replica, and new commits of {{ $labels.database }} are there only. Do not switch it off"
      - alert: PrimaryEndsNoCommits
        expr: max by (cluster, database, node, state) (systole_state{state=~"primary, (its disk .*|it ends no commit|a client holds a lock)"}) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }}: {{ $labels.state }}. There: systole"
      - alert: ReplicaIsNone
        expr: max by (cluster, database, node, state) (systole_state{state=~"not connected|broken|diverged|not filled|its disk .*|it ends no commit"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is no second copy of {{ $labels.database }}: {{ $labels.state }}. There: systole why {{ $labels.node }}"
      - alert: ReplicaIsLate
        expr: max by (cluster, database, node, state) (systole_state{state=~"catching up|provisioning|a client holds a lock"}) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }}, for an hour: {{ $labels.state }}"
      - alert: NodeRunsNoDatabase
        expr: max by (cluster, database, node, state) (systole_state{state=~"offline|recovering|not running|start failed"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is {{ $labels.state }}. On another node: systole why {{ $labels.node }}"
      - alert: CommitsAreSlowed
        expr: max by (cluster, database, node) (systole_commits_slowed) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Commits of {{ $labels.database }} are slowed, for a replica cannot keep up. There: systole"
      - alert: CertificateExpires
        expr: min by (cluster, database, node) (systole_certificate_expiry_timestamp_seconds) - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The TLS certificate of {{ $labels.node }} expires within 30 days. On any node: systole certificates --ssh"
      - alert: PacemakerDoesNotAnswer
        expr: systole_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Pacemaker does not run on {{ $labels.instance }}. If that is so on all nodes, nobody can write. There: systole"
      - alert: SystoleSaysNothing
        expr: time() - node_textfile_mtime_seconds{file=~".*systole.prom"} > 300
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} tells nothing of its databases. There: systemctl status systole-metrics"
