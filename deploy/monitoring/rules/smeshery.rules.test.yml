# Tests of the alerts: promtool test rules smeshery.rules.test.yml
rule_files: [smeshery.rules.yml]
evaluation_interval: 15s
tests:
  - name: a healthy node is silent
    interval: 15s
    input_series:
      - {series: 'smeshery_build_info{version="v1"}', values: '1x80'}
      - {series: 'smeshery_api_gateway_status_age_seconds', values: '5x80'}
      - {series: 'smeshery_consensus_leading{instance="a"}', values: '1x80'}
      - {series: 'smeshery_consensus_leading{instance="b"}', values: '0x80'}
      - {series: 'process_start_time_seconds', values: '1x40 600x40'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 15m, exp_samples: []}

  # The problems here are made up. A Go test checks the texts of all real ones.
  - name: two gateways find one problem
    interval: 15s
    input_series:
      - series: 'smeshery_api_gateway_problem{network="n",instance="a",problem="NoLease",severity="critical",component="state"}'
        values: '1x8 stale'
      - series: 'smeshery_api_gateway_problem{network="n",instance="b",problem="NoLease",severity="critical",component="state"}'
        values: '1x8 stale'
    alert_rule_test:
      - eval_time: 1m
        alertname: NodeProblem
        exp_alerts:
          - exp_labels: {part_of: smeshery, network: n, problem: NoLease, severity: critical, component: state}
            exp_annotations:
              summary: NoLease in state
              description: These rules are from a different release than the node. Its status explains the problem.
              runbook_url: https://smeshery.github.io/smeshery/reference/problems/#nolease
      - {eval_time: 3m, alertname: NodeProblem}

  - name: a process has a problem
    interval: 15s
    input_series:
      - series: 'smeshery_process_problem{instance="a",problem="Queue",severity="warning",component="state",subject="state.execute"}'
        values: '1x8'
    alert_rule_test:
      - eval_time: 1m
        alertname: ProcessProblem
        exp_alerts:
          - exp_labels: {part_of: smeshery, instance: a, problem: Queue, severity: warning, component: state, subject: state.execute}
            exp_annotations:
              summary: 'Queue in state: state.execute'
              description: These rules are from a different release than the node. Its status explains the problem.
              runbook_url: https://smeshery.github.io/smeshery/reference/problems/#queue

  - name: a warning is critical while it has a critical consequence on its own node
    interval: 1m
    input_series:
      - {series: 'smeshery_process_problem{network="a",problem="Poet",severity="warning"}', values: '1x5'}
      - {series: 'smeshery_api_gateway_problem{network="a",problem="Late",severity="critical",cause="Poet"}', values: '1x5'}
      - {series: 'smeshery_api_gateway_problem{network="a",problem="Lost",severity="critical",cause="Poet"}', values: '1x5'}
      - {series: 'smeshery_process_problem{network="b",problem="Poet",severity="warning"}', values: '1x5'}
      - {series: 'smeshery_api_gateway_problem{network="b",problem="Step",severity="warning",cause="Poet"}', values: '1x5'}
      - {series: 'smeshery_api_gateway_problem{network="b",problem="Drive",severity="warning"}', values: '1x5'}
      - {series: 'smeshery_api_gateway_problem{network="b",problem="Lost",severity="critical",cause="Drive"}', values: '1x5'}
    promql_expr_test:
      - expr: count by (network, problem, severity, cause) (ALERTS{alertname=~".*Problem"})
        eval_time: 2m
        exp_samples:
          - {labels: '{network="a", problem="Poet", severity="critical"}', value: 1}
          - {labels: '{network="a", problem="Late", severity="critical", cause="Poet"}', value: 1}
          - {labels: '{network="a", problem="Lost", severity="critical", cause="Poet"}', value: 1}
          - {labels: '{network="b", problem="Poet", severity="warning"}', value: 1}
          - {labels: '{network="b", problem="Step", severity="warning", cause="Poet"}', value: 1}
          - {labels: '{network="b", problem="Drive", severity="critical"}', value: 1}
          - {labels: '{network="b", problem="Lost", severity="critical", cause="Drive"}', value: 1}

  - name: another program restarts, and is down
    interval: 1m
    input_series:
      - {series: 'smeshery_build_info{job="smeshery",instance="rack1"}', values: '1x20'}
      - {series: 'smeshery_api_gateway_status_age_seconds{job="smeshery",instance="rack1"}', values: '5x20'}
      - {series: 'process_start_time_seconds{job="coredns",instance="10.0.0.9:9153"}', values: '1+100x20'}
      - {series: 'process_start_time_seconds{job="node-exporter",instance="rack1"}', values: '1+100x20'}
      - {series: 'up{job="node-exporter",instance="rack1"}', values: '0x20'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 20m, exp_samples: []}

  - name: one node of three is gone, and another gets a new label
    interval: 1m
    input_series:
      - {series: 'smeshery_build_info{network="alive"}', values: '1x200'}
      - {series: 'smeshery_api_gateway_status_age_seconds{network="alive"}', values: '5x200'}
      - {series: 'smeshery_build_info{network="gone"}', values: '1 stale'}
      - {series: 'smeshery_api_gateway_status_age_seconds{network="gone"}', values: '5 stale'}
      - {series: 'up{network="gone"}', values: '1 0x200'}
      - {series: 'smeshery_api_gateway_status_age_seconds{network="old"}', values: '5 stale'}
      - {series: 'smeshery_api_gateway_node_info{network="old",node_id="1"}', values: '1 stale'}
      - {series: 'smeshery_api_gateway_status_age_seconds{network="new"}', values: '_ 5x200'}
      - {series: 'smeshery_api_gateway_node_info{network="new",node_id="1"}', values: '_ 1x200'}
    promql_expr_test:
      - expr: count by (alertname, network) (ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="NodeMissing", network="gone"}', value: 1}
          - {labels: '{alertname="ProcessDown", network="gone"}', value: 1}

  - name: two nodes have one label, and the gateway of one hangs later
    interval: 1m
    input_series:
      - {series: 'smeshery_build_info{network="mainnet",instance="a"}', values: '1x30'}
      - {series: 'smeshery_api_gateway_node_info{network="mainnet",instance="a",node_id="1"}', values: '1x30'}
      - {series: 'smeshery_api_gateway_node_info{network="mainnet",instance="b",node_id="2"}', values: '1x30'}
      - {series: 'smeshery_api_gateway_status_age_seconds{network="mainnet",instance="a"}', values: '5x30'}
      - {series: 'smeshery_api_gateway_status_age_seconds{network="mainnet",instance="b"}', values: '5x15 65+60x15'}
      - {series: 'smeshery_consensus_leading{network="mainnet",instance="a"}', values: '1x30'}
      - {series: 'smeshery_consensus_leading{network="mainnet",instance="b"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 15m
        exp_samples: [{labels: '{alertname="NodesShareLabel"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="NodesShareLabel"}', value: 1}
          - {labels: '{alertname="GatewayMissing"}', value: 1}

  - name: a gateway is gone, another hangs, and a third network is checked
    interval: 1m
    input_series:
      - {series: 'smeshery_build_info{network="gone"}', values: '1x10'}
      - {series: 'smeshery_api_gateway_status_age_seconds{network="gone"}', values: '1 stale'}
      - {series: 'smeshery_build_info{network="hangs"}', values: '1x10'}
      - {series: 'smeshery_api_gateway_status_age_seconds{network="hangs"}', values: '0+60x10'}
      - {series: 'smeshery_build_info{network="checked"}', values: '1x10'}
      - {series: 'smeshery_api_gateway_status_age_seconds{network="checked"}', values: '1x10'}
    promql_expr_test:
      - expr: count by (alertname, network) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="GatewayMissing", network="gone"}', value: 1}
          - {labels: '{alertname="GatewayMissing", network="hangs"}', value: 1}

  - name: a process is down between its restarts, the operator restarts, and two processes lead
    interval: 1m
    input_series:
      - {series: 'smeshery_api_gateway_status_age_seconds{instance="a"}', values: '5x10'}
      - {series: 'smeshery_consensus_leading{instance="a"}', values: '1x10'}
      - {series: 'smeshery_consensus_leading{instance="b"}', values: '1x10'}
      - {series: 'smeshery_build_info{instance="b"}', values: '1x10'}
      - {series: 'smeshery_build_info{instance="c"}', values: '1x4 stale'}
      - {series: 'process_start_time_seconds{instance="c"}', values: '0+60x4 stale'}
      - {series: 'smeshery_operator_resources{instance="operator",reason="Ready"}', values: '1x10'}
      - {series: 'process_start_time_seconds{instance="operator"}', values: '0+60x10'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="ProcessRestarting"}', value: 2}
          - {labels: '{alertname="SeveralLeaders"}', value: 1}

  - name: a Kubernetes node is lost, and then the operator
    interval: 1m
    input_series:
      - {series: 'smeshery_operator_resources{kind="WorkerPool",reason="Probing"}', values: '16x15 stale'}
      - {series: 'smeshery_operator_resources{kind="StoragePool",reason="KubernetesNodeLost"}', values: '3x15 stale'}
    promql_expr_test:
      - expr: count by (alertname, reason) (ALERTS{alertname=~"OperatorMissing|ResourcesNotReady", alertstate="firing"})
        eval_time: 12m
        exp_samples: [{labels: '{alertname="ResourcesNotReady", reason="KubernetesNodeLost"}', value: 1}]
      - expr: count by (alertname, reason) (ALERTS{alertname=~"OperatorMissing|ResourcesNotReady", alertstate="firing"})
        eval_time: 23m
        exp_samples: [{labels: '{alertname="OperatorMissing"}', value: 1}]

  - name: a cluster of CloudNativePG must show a full backup and a current archive
    interval: 1m
    input_series:
      - {series: 'smeshery_build_info{network="healthy",postgres="healthy/db"}', values: '1x90'}
      - {series: 'up{postgres="healthy/db"}', values: '1x90'}
      - {series: 'barman_cloud_cloudnative_pg_io_last_available_backup_timestamp{postgres="healthy/db"}', values: '1x90'}
      - {series: 'cnpg_pg_stat_archiver_last_archived_time{postgres="healthy/db"}', values: '0+60x90'}
      - {series: 'smeshery_build_info{network="old",postgres="old/db"}', values: '1x90'}
      - {series: 'up{postgres="old/db"}', values: '1x90'}
      - {series: 'barman_cloud_cloudnative_pg_io_last_available_backup_timestamp{postgres="old/db"}', values: '-700000x90'}
      - {series: 'cnpg_pg_stat_archiver_last_archived_time{postgres="old/db"}', values: '0+60x90'}
      - {series: 'smeshery_build_info{network="stuck",postgres="stuck/db"}', values: '1x90'}
      - {series: 'up{postgres="stuck/db"}', values: '1x90'}
      - {series: 'barman_cloud_cloudnative_pg_io_last_available_backup_timestamp{postgres="stuck/db"}', values: '1x90'}
      - {series: 'cnpg_pg_stat_archiver_last_archived_time{postgres="stuck/db"}', values: '1x90'}
      - {series: 'smeshery_build_info{network="no-plugin",postgres="no-plugin/db"}', values: '1x90'}
      - {series: 'up{postgres="no-plugin/db"}', values: '1x90'}
      - {series: 'cnpg_pg_stat_archiver_last_archived_time{postgres="no-plugin/db"}', values: '0+60x90'}
      - {series: 'smeshery_build_info{network="other-postgres",postgres="other/db"}', values: '1x90'}
    promql_expr_test:
      - expr: count by (network) (ALERTS{alertname="DatabaseNotBackedUp", alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - {labels: '{network="old"}', value: 1}
          - {labels: '{network="stuck"}', value: 1}
          - {labels: '{network="no-plugin"}', value: 1}

  - name: only the volumes of a node's own Postgres are watched
    interval: 1m
    input_series:
      - {series: 'smeshery_build_info{network="chart",postgres="a/node-1-postgres"}', values: '1 stale'}
      - {series: 'smeshery_build_info{network="standby",postgres="b/db"}', values: '1x10'}
      - {series: 'smeshery_build_info{network="wal",postgres="c/db"}', values: '1x10'}
      - {series: 'smeshery_build_info{network="healthy",postgres="d/db"}', values: '1x10'}
      - {series: 'kubelet_volume_stats_available_bytes{namespace="a",persistentvolumeclaim="data-node-1-postgres-0"}', values: '9x10'}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="a",persistentvolumeclaim="data-node-1-postgres-0"}', values: '100x10'}
      - {series: 'kubelet_volume_stats_available_bytes{namespace="b",persistentvolumeclaim="db-1"}', values: '50x10'}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="b",persistentvolumeclaim="db-1"}', values: '100x10'}
      - {series: 'kubelet_volume_stats_available_bytes{namespace="b",persistentvolumeclaim="db-12"}', values: '9x10'}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="b",persistentvolumeclaim="db-12"}', values: '100x10'}
      - {series: 'kubelet_volume_stats_available_bytes{namespace="c",persistentvolumeclaim="db-1-wal"}', values: '0x10'}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="c",persistentvolumeclaim="db-1-wal"}', values: '100x10'}
      - {series: 'kubelet_volume_stats_available_bytes{namespace="d",persistentvolumeclaim="db-1"}', values: '11x10'}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="d",persistentvolumeclaim="db-1"}', values: '100x10'}
      - {series: 'kubelet_volume_stats_available_bytes{namespace="d",persistentvolumeclaim="other-db-1"}', values: '0x10'}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="d",persistentvolumeclaim="other-db-1"}', values: '100x10'}
      - {series: 'kubelet_volume_stats_available_bytes{namespace="d",persistentvolumeclaim="labels"}', values: '0x10'}
      - {series: 'kubelet_volume_stats_capacity_bytes{namespace="d",persistentvolumeclaim="labels"}', values: '100x10'}
    promql_expr_test:
      - expr: count by (network) (ALERTS{alertname="DatabaseVolumeLow", alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{network="chart"}', value: 1}
          - {labels: '{network="standby"}', value: 1}
          - {labels: '{network="wal"}', value: 1}
