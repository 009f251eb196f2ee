# Alerts for a cluster of tenure serve that is scraped as the job "tenure". See docs/server/monitoring.md.
groups:
  - name: tenure
    rules:
      - alert: TenureHasNoLeader
        expr: max by (job) (etcd_server_has_leader{job="tenure"}) == 0 or absent(etcd_server_has_leader{job="tenure"})
        for: 15s
        labels: { severity: page }
        annotations: { summary: "No member knows a leader, so nobody can write or be elected." }
      - alert: TenureMemberIsDown
        expr: up{job="tenure"} == 0
        for: 1m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} does not respond." }
      - alert: TenureMemberIsFaulty
        expr: tenure_member_condition{job="tenure", condition!="no_leader"} == 1
        for: 15s
        labels: { severity: page }
        annotations: { summary: "{{ $labels.instance }} reports {{ $labels.condition }}. tenure doctor says what to do." }
      - alert: TenureMemberHasNoLeader
        expr: etcd_server_has_leader{job="tenure"} == 0
        for: 1m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} knows no leader. Its log says why." }
      - alert: TenureLosesItsLeader
        expr: max by (job) (increase(etcd_server_leader_changes_seen_total{job="tenure"}[15m])) >= 3
        labels: { severity: warning }
        annotations: { summary: "The leader has changed several times in 15 minutes. The dashboard says why." }
      - alert: TenureDiskIsSlow
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="tenure"}[5m])) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} needs more than a heartbeat interval to make its log durable." }
      - alert: TenureMemberStoodStill
        expr: increase(tenure_troubles_total{job="tenure", kind="stood_still"}[15m]) > 0
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} was paused, or was starved of CPU." }
      - alert: TenureLinkDropsLargePackets
        expr: tenure_peer_drops_large_packets{job="tenure"} == 1
        labels: { severity: page }
        annotations: { summary: "A link of {{ $labels.instance }} drops large packets. tenure doctor names it." }
      - alert: TenureMemberIsBehind
        expr: >
          max by (job) (etcd_server_proposals_committed_total{job="tenure"})
          - on (job) group_right () etcd_server_proposals_applied_total{job="tenure"} > 10000
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} cannot keep up with the cluster." }
      - alert: TenureIsAlmostFull
        expr: etcd_mvcc_db_total_size_in_bytes{job="tenure"} > 0.8 * etcd_server_quota_backend_bytes{job="tenure"}
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} will soon accept no more keys. Compact the store, or add memory." }
      - alert: TenureHasAnAlarm
        expr: max by (job, alarm_type) (etcd_debugging_server_alarms{job="tenure"}) > 0
        labels: { severity: page }
        annotations: { summary: "The alarm {{ $labels.alarm_type }} blocks writes. tenure doctor says what to do." }
      - alert: TenureLogWentBack
        expr: increase(tenure_log_regressions_total{job="tenure"}[1h]) > 0
        labels: { severity: warning }
        annotations: { summary: "A member had lost acknowledged entries. The log of {{ $labels.instance }} names it." }
      - alert: TenureSnapshotWasDamaged
        expr: increase(tenure_troubles_total{job="tenure", kind=~"snapshot_damaged|snapshot_rejected"}[1h]) > 0
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has found a damaged snapshot. Check the disks." }
      - alert: TenureCertificateExpires
        expr: tenure_certificate_expiry_timestamp_seconds{job="tenure"} < time() + 14 * 86400
        labels: { severity: warning }
        annotations: { summary: "The certificate {{ $labels.subject }} of {{ $labels.instance }} expires within 14 days." }
      - alert: TenureRefusedAFormerLeader
        expr: max by (job) (increase(tenure_refused_writes_total{job="tenure"}[15m])) > 0
        labels: { severity: info }
        annotations: { summary: "A fence has refused writes of a former leader. The dashboard names it." }
