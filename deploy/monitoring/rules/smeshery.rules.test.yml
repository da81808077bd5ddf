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

  - name: two gateways find one problem
    interval: 15s
    input_series:
      - series: 'smeshery_api_gateway_problem{network="n",instance="a",problem="NoLeaseHeld",severity="critical",component="state"}'
        values: '1x8 stale'
      - series: 'smeshery_api_gateway_problem{network="n",instance="b",problem="NoLeaseHeld",severity="critical",component="state"}'
        values: '1x8 stale'
    alert_rule_test:
      - eval_time: 1m
        alertname: NodeProblem
        exp_alerts:
          - exp_labels: {network: n, problem: NoLeaseHeld, severity: critical, component: state}
            exp_annotations:
              summary: NoLeaseHeld in state
              runbook: docs/reference/problems.md#noleaseheld
      - {eval_time: 3m, alertname: NodeProblem}

  - name: a process has a problem
    interval: 15s
    input_series:
      - series: 'smeshery_process_problem{instance="a",problem="QueueOld",severity="warning",component="state",subject="state.execute"}'
        values: '1x8'
    alert_rule_test:
      - eval_time: 1m
        alertname: ProcessProblem
        exp_alerts:
          - exp_labels: {instance: a, problem: QueueOld, severity: warning, component: state, subject: state.execute}
            exp_annotations:
              summary: 'QueueOld in state: state.execute'
              runbook: docs/reference/problems.md#queueold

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

  - name: processes
    interval: 1m
    input_series:
      - {series: 'smeshery_consensus_leading{instance="a"}', values: '1x10'}
      - {series: 'smeshery_consensus_leading{instance="b"}', values: '1x10'}
      - {series: 'process_start_time_seconds{instance="a"}', values: '0+60x10'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="NothingScraped"}', value: 1}
          - {labels: '{alertname="ProcessRestarting"}', value: 1}
          - {labels: '{alertname="SeveralLeaders"}', value: 1}

  - name: a Kubernetes node is lost, and then the operator
    interval: 1m
    input_series:
      - {series: 'smeshery_operator_resources{kind="WorkerPool",reason="Probing"}', values: '16x15 stale'}
      - {series: 'smeshery_operator_resources{kind="StorageWorker",reason="KubernetesNodeLost"}', values: '3x15 stale'}
    promql_expr_test:
      - expr: count by (alertname, reason) (ALERTS{alertname=~"OperatorMissing|ResourcesNotReady", alertstate="firing"})
        eval_time: 12m
        exp_samples: [{labels: '{alertname="ResourcesNotReady", reason="KubernetesNodeLost"}', value: 1}]
      - expr: count by (alertname, reason) (ALERTS{alertname=~"OperatorMissing|ResourcesNotReady", alertstate="firing"})
        eval_time: 23m
        exp_samples: [{labels: '{alertname="OperatorMissing"}', value: 1}]
