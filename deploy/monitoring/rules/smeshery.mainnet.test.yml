# Tests of the alerts with the times of mainnet: an epoch has 14 days, and its cycle gap opens after 228 hours, which is
# sample 1368. Each rule must be silent for a healthy node, and fire within the first half hour of the gap.
rule_files: [smeshery.rules.yml]
evaluation_interval: 10m
tests:
  - name: a healthy epoch with an upgrade is silent
    interval: 10m
    input_series:
      - {series: 'smeshery_build_info{postgres="farm/db"}', values: '1x2020'}
      - {series: 'kubelet_volume_stats_available_bytes{namespace="farm",persistentvolumeclaim="db-1"}', values: '50x2020'}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="farm",persistentvolumeclaim="db-1"}', values: '100x2020'}
      - {series: 'up{instance="db-1",postgres="farm/db"}', values: '1x2020'}
      - {series: 'barman_cloud_cloudnative_pg_io_last_available_backup_timestamp{postgres="farm/db"}', values: '1x1020 612000x1000'}
      - {series: 'cnpg_pg_stat_archiver_last_archived_time{postgres="farm/db"}', values: '0+600x2020'}
      - {series: 'smeshery_build_info{network_service="poet-main",instance="a"}', values: '1x999 stale'}
      - {series: 'smeshery_build_info{network_service="poet-main",instance="b"}', values: '_x1000 1x1020'}
      - {series: 'smeshery_api_gateway_status_age_seconds', values: '70x2020'}
      - {series: 'smeshery_api_gateway_node_info{node_id="1"}', values: '1x2020'}
      - {series: 'up', values: '1x998 0 1x1020'}
      - {series: 'smeshery_consensus_leading{instance="a"}', values: '1x999 0x1020'}
      - {series: 'smeshery_consensus_leading{instance="b"}', values: '0x999 1x1020'}
      - {series: 'process_start_time_seconds', values: '1x999 600000x1020'}
      - {series: 'smeshery_operator_resources{kind="Identity",reason="Ready"}', values: '1920x2020'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[15d])', eval_time: 14d, exp_samples: []}

  - name: faults at the start of the gap, and an operator and a node that have been missing since the last one
    interval: 5m
    input_series:
      - {series: 'smeshery_build_info{postgres="farm/db"}', values: '1x2750'}
      - {series: 'kubelet_volume_stats_available_bytes{namespace="farm",persistentvolumeclaim="db-1"}', values: '50x2735 9x14'}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="farm",persistentvolumeclaim="db-1"}', values: '100x2750'}
      - {series: 'up{instance="db-1",postgres="farm/db"}', values: '1x2750'}
      - {series: 'barman_cloud_cloudnative_pg_io_last_available_backup_timestamp{postgres="farm/db"}', values: '1x2750'}
      - {series: 'cnpg_pg_stat_archiver_last_archived_time{postgres="farm/db"}', values: '0+300x2750'}
      - {series: 'smeshery_build_info{network_service="poet-main"}', values: '1x2735 stale'}
      - {series: 'smeshery_api_gateway_status_age_seconds', values: '5x2735 stale'}
      - {series: 'smeshery_api_gateway_problem{problem="DiskUnavailable",severity="critical"}', values: '_x2736 1x14'}
      - {series: 'smeshery_process_problem{problem="DiskFull",severity="critical"}', values: '_x2736 1x14'}
      - {series: 'smeshery_consensus_leading{instance="a"}', values: '1x2750'}
      - {series: 'smeshery_consensus_leading{instance="b"}', values: '0x2735 1x14'}
      - {series: 'process_start_time_seconds', values: '1x2735 820800+300x14'}
      - {series: 'smeshery_operator_resources{network="a",kind="Identity",reason="Ready"}', values: '1920x2 stale'}
      - {series: 'smeshery_operator_resources{network="b",kind="Identity",reason="Failed"}', values: '0x2735 16x14'}
      - {series: 'smeshery_api_gateway_status_age_seconds{network="c"}', values: '5x2 stale'}
      - {series: 'smeshery_api_gateway_node_info{node_id="1"}', values: '1x2750'}
      - {series: 'smeshery_api_gateway_node_info{node_id="2"}', values: '_x2736 1x14'}
      - {series: 'smeshery_consensus_leading{instance="c"}', values: '_x2736 1x14'}
      - {series: 'up', values: '1x2735 0x14'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 228h30m
        exp_samples:
          - {labels: '{alertname="NodeProblem"}', value: 1}
          - {labels: '{alertname="ProcessProblem"}', value: 1}
          - {labels: '{alertname="NodeMissing"}', value: 1}
          - {labels: '{alertname="GatewayMissing"}', value: 1}
          - {labels: '{alertname="ProcessDown"}', value: 1}
          - {labels: '{alertname="DatabaseVolumeLow"}', value: 1}
          - {labels: '{alertname="DatabaseNotBackedUp"}', value: 1}
          - {labels: '{alertname="NodesShareLabel"}', value: 1}
          - {labels: '{alertname="NetworkServiceMissing"}', value: 1}
          - {labels: '{alertname="ProcessRestarting"}', value: 1}
          - {labels: '{alertname="SeveralLeaders"}', value: 1}
          - {labels: '{alertname="OperatorMissing"}', value: 1}
          - {labels: '{alertname="ResourcesNotReady"}', value: 1}

  - name: nothing runs from the start of the gap on
    interval: 10m
    input_series:
      - {series: 'smeshery_build_info', values: '1x1367 stale'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 228h30m
        exp_samples:
          - {labels: '{alertname="NothingScraped"}', value: 1}
          - {labels: '{alertname="NodeMissing"}', value: 1}
