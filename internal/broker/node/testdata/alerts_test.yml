rule_files: [../../../../examples/deploy/alerts.yml]
tests:
  - name: a healthy node raises no alert
    interval: 1m
    input_series:
      - {series: 'up{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_mesh_connected{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_mesh_relayed{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_mesh_unstable{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_degraded{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_disk_stalled{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_normal{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_groups_not_ready{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_view{job="viewstamp"}', values: 3x30}
      - {series: 'viewstamp_untrusted{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_wiped{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_commit_max{job="viewstamp"}', values: 0+9000x30}
      - {series: 'viewstamp_commit_min{job="viewstamp"}', values: 0+9000x30}
      - {series: 'viewstamp_consumer_lag_messages{job="viewstamp"}', values: 10x30}
      - {series: 'viewstamp_disk_free_bytes{job="viewstamp"}', values: 50x30}
      - {series: 'viewstamp_disk_size_bytes{job="viewstamp"}', values: 100x30}
      - {series: 'viewstamp_storage_full{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_set_aside_files{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_old_copy{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_writes_may_be_lost{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_certificate_expiry_timestamp_seconds{job="viewstamp"}', values: 604800x30}
      - {series: 'viewstamp_certificate_expires_soon{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_restart_problems{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_commit_duration_seconds_bucket{le="0.1"}', values: 0+9x30}
      - {series: 'viewstamp_commit_duration_seconds_bucket{le="2"}', values: 0+9x30}
      - {series: 'viewstamp_commit_duration_seconds_bucket{le="+Inf"}', values: 0+9x30}
      - {series: 'viewstamp_wal_fsync_duration_seconds_bucket{le="0.1"}', values: 0+9x30}
      - {series: 'viewstamp_wal_fsync_duration_seconds_bucket{le="2"}', values: 0+9x30}
      - {series: 'viewstamp_wal_fsync_duration_seconds_bucket{le="+Inf"}', values: 0+9x30}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) or vector(0)
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 0}]
  - name: a node with every fault raises each alert
    interval: 1m
    input_series:
      - {series: 'up{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_mesh_connected{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_mesh_relayed{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_mesh_unstable{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_degraded{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_disk_stalled{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_normal{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_groups_not_ready{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_view{job="viewstamp"}', values: 0+1x30}
      - {series: 'viewstamp_untrusted{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_wiped{job="viewstamp"}', values: 0x30}
      - {series: 'viewstamp_commit_max{job="viewstamp"}', values: 0+9000x30}
      - {series: 'viewstamp_commit_min{job="viewstamp"}', values: 5x30}
      - {series: 'viewstamp_consumer_lag_messages{job="viewstamp"}', values: 200000x30}
      - {series: 'viewstamp_disk_free_bytes{job="viewstamp"}', values: 5x30}
      - {series: 'viewstamp_disk_size_bytes{job="viewstamp"}', values: 100x30}
      - {series: 'viewstamp_storage_full{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_set_aside_files{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_old_copy{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_writes_may_be_lost{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_certificate_expiry_timestamp_seconds{job="viewstamp"}', values: 600x30}
      - {series: 'viewstamp_certificate_expires_soon{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_restart_problems{job="viewstamp"}', values: 1x30}
      - {series: 'viewstamp_commit_duration_seconds_bucket{le="0.1"}', values: 0x30}
      - {series: 'viewstamp_commit_duration_seconds_bucket{le="2"}', values: 0+9x30}
      - {series: 'viewstamp_commit_duration_seconds_bucket{le="+Inf"}', values: 0+9x30}
      - {series: 'viewstamp_wal_fsync_duration_seconds_bucket{le="0.1"}', values: 0x30}
      - {series: 'viewstamp_wal_fsync_duration_seconds_bucket{le="2"}', values: 0+9x30}
      - {series: 'viewstamp_wal_fsync_duration_seconds_bucket{le="+Inf"}', values: 0+9x30}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) or vector(0)
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 21}]
  - name: one node without a primary raises no alert for the group
    interval: 1m
    input_series:
      - {series: 'viewstamp_normal{job="viewstamp", instance="a", group="1"}', values: 0x30}
      - {series: 'viewstamp_normal{job="viewstamp", instance="b", group="1"}', values: 1x30}
    alert_rule_test:
      - {alertname: ViewstampNoPrimary, eval_time: 25m, exp_alerts: []}
  - name: a cluster whose pods are all gone raises a critical alert
    interval: 1m
    input_series:
      - {series: 'up{job="viewstamp", instance="a"}', values: 1 1 1 stale}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing", severity="critical"})
        eval_time: 10m
        exp_samples: [{labels: '{}', value: 1}]
  - name: the job of the Prometheus Operator counts as a node
    interval: 1m
    input_series:
      - {series: 'up{job="viewstamp-pods"}', values: 1x30}
    alert_rule_test:
      - {alertname: ViewstampNoNodes, eval_time: 25m, exp_alerts: []}
