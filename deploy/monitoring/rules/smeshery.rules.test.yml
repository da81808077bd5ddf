# Tests of the alerts: promtool test rules smeshery.rules.test.yml
rule_files: [smeshery.rules.yml]
evaluation_interval: 15s
tests:
  - name: a healthy network is silent
    interval: 15s
    input_series:
      - {series: 'smeshery_build_info{version="v1"}', values: '1x80'}
      - {series: 'smeshery_consensus_lease_held', values: '1x80'}
      - {series: 'smeshery_state_lease_held', values: '1x80'}
      - {series: 'smeshery_poet_lease_held', values: '1x80'}
      - {series: 'smeshery_activation_lease_held', values: '3x80'}
      - {series: 'smeshery_activation_lease_requested', values: '3x80'}
      - {series: 'smeshery_consensus_leading', values: '1x80'}
      - {series: 'smeshery_consensus_synced', values: '1x80'}
      - {series: 'smeshery_consensus_clock_layer', values: '100+1x80'}
      - {series: 'smeshery_consensus_processed_layer', values: '99+1x80'}
      - {series: 'smeshery_state_applied_layer', values: '99+1x80'}
      - {series: 'smeshery_consensus_verified_layer', values: '98+1x80'}
      - {series: 'smeshery_consensus_last_block_layer', values: '99+1x80'}
      - {series: 'smeshery_consensus_ballots_waiting_layers', values: '0x80'}
      - {series: 'smeshery_consensus_effective_genesis_layer', values: '19x80'}
      - {series: 'smeshery_consensus_epoch_layers', values: '10x80'}
      - {series: 'smeshery_consensus_layer_duration_seconds', values: '15x80'}
      - {series: 'smeshery_consensus_beacon_known{epoch="current"}', values: '1x80'}
      - {series: 'smeshery_activation_signatures_total{slot="atx",outcome="refused"}', values: '0x80'}
      - {series: 'smeshery_activation_registration_closes_seconds', values: '10-1x80'}
      - {series: 'smeshery_activation_identity_steps{step="registering"}', values: '0x80'}
      - {series: 'smeshery_activation_publish_ends_seconds', values: '1000-1x80'}
      - {series: 'smeshery_process_disk_free_bytes{directory="data"}', values: '500000000000x80'}
      - {series: 'smeshery_process_disk_size_bytes{directory="data"}', values: '1000000000000x80'}
    alert_rule_test:
      - {eval_time: 10m, alertname: NoLeaseHeld}
      - {eval_time: 10m, alertname: LeaseFlapping}
      - {eval_time: 10m, alertname: SeveralLeaders}
      - {eval_time: 10m, alertname: IdentityWithoutLease}
      - {eval_time: 10m, alertname: NotSynced}
      - {eval_time: 10m, alertname: LayerNotProcessed}
      - {eval_time: 10m, alertname: LayerNotApplied}
      - {eval_time: 10m, alertname: StateBehind}
      - {eval_time: 10m, alertname: NoBlocks}
      - {eval_time: 10m, alertname: BallotsWaiting}
      - {eval_time: 10m, alertname: BeaconMissing}
      - {eval_time: 10m, alertname: GuardRefusal}
      - {eval_time: 10m, alertname: RegistrationMissing}
      - {eval_time: 10m, alertname: ATXNotPublished}
      - {eval_time: 10m, alertname: NothingScraped}
      - {eval_time: 10m, alertname: DiskLow}
      - {eval_time: 10m, alertname: DiskFull}

  - name: leases
    interval: 15s
    input_series:
      - {series: 'smeshery_state_lease_held{instance="a"}', values: '1x4 0x20'}
      - {series: 'smeshery_state_lease_held{instance="b"}', values: '0x24'}
      - {series: 'smeshery_consensus_lease_held{instance="a"}', values: '0x24'}
      - {series: 'smeshery_consensus_lease_held{instance="b"}', values: '1x24'}
      - {series: 'smeshery_consensus_lease_changes_total{event="lost"}', values: '0x4 0+1x20'}
      - {series: 'smeshery_consensus_leading{instance="a"}', values: '1x24'}
      - {series: 'smeshery_consensus_leading{instance="b"}', values: '0x12 1x12'}
      - {series: 'smeshery_activation_lease_requested', values: '3x24'}
      - {series: 'smeshery_activation_lease_held', values: '2x24'}
    alert_rule_test:
      - {eval_time: 1m, alertname: NoLeaseHeld}
      - eval_time: 3m
        alertname: NoLeaseHeld
        exp_alerts:
          - exp_labels: {severity: critical, service: state}
            exp_annotations:
              summary: No process of state holds its lease
              runbook: deploy/monitoring/runbook.md#noleaseheld
      - eval_time: 5m
        alertname: LeaseFlapping
        exp_alerts:
          - exp_labels: {severity: critical, service: consensus}
            exp_annotations:
              summary: consensus lost leases 15 times in 15 minutes
              runbook: deploy/monitoring/runbook.md#leaseflapping
      - {eval_time: 2m, alertname: SeveralLeaders}
      - eval_time: 5m
        alertname: IdentityWithoutLease
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 1 identities are not held by any process
              runbook: deploy/monitoring/runbook.md#identitywithoutlease

  - name: layers are not applied
    interval: 15s
    input_series:
      - {series: 'smeshery_consensus_clock_layer{network="n"}', values: '100+1x40'}
      - {series: 'smeshery_consensus_effective_genesis_layer{network="n"}', values: '19x40'}
      - {series: 'smeshery_consensus_processed_layer{network="n"}', values: '99+1x40'}
      - {series: 'smeshery_state_applied_layer{network="n"}', values: '99x40'}
      - {series: 'smeshery_consensus_beacon_known{network="n",epoch="current"}', values: '0x40'}
      - {series: 'smeshery_consensus_hare_layers_total{network="n",outcome="failed"}', values: '0x10 1x30'}
      # Another network behind the same Prometheus that has no ballots yet.
      - {series: 'smeshery_consensus_clock_layer{network="young"}', values: '0+1x40'}
      - {series: 'smeshery_consensus_effective_genesis_layer{network="young"}', values: '200x40'}
      - {series: 'smeshery_state_applied_layer{network="young"}', values: '0x40'}
      - {series: 'smeshery_consensus_beacon_known{network="young",epoch="current"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 5m, alertname: LayerNotProcessed}
      - {eval_time: 1m, alertname: LayerNotApplied}
      - eval_time: 2m
        alertname: LayerNotApplied
        exp_alerts:
          - exp_labels: {severity: warning, network: n}
            exp_annotations:
              summary: The state is 9 layers behind the clock
              runbook: deploy/monitoring/runbook.md#layernotapplied
      - eval_time: 6m
        alertname: StateBehind
        exp_alerts:
          - exp_labels: {severity: critical, network: n}
            exp_annotations:
              summary: The state is 25 layers behind the clock
              runbook: deploy/monitoring/runbook.md#statebehind
      - eval_time: 2m
        alertname: BeaconMissing
        exp_alerts:
          - exp_labels: {severity: critical, network: n}
            exp_annotations:
              summary: The beacon of this epoch is not known
              runbook: deploy/monitoring/runbook.md#beaconmissing
      - {eval_time: 2m, alertname: HareFailed}

  - name: a network stands still
    interval: 15s
    input_series:
      - {series: 'smeshery_consensus_clock_layer{network="n"}', values: '100+1x40'}
      - {series: 'smeshery_consensus_last_block_layer{network="n"}', values: '99x40'}
      - {series: 'smeshery_consensus_ballots_waiting_layers{network="n"}', values: '0+1x40'}
      # Another network that has no block yet.
      - {series: 'smeshery_consensus_clock_layer{network="young"}', values: '0+1x40'}
      - {series: 'smeshery_consensus_last_block_layer{network="young"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 2m, alertname: NoBlocks}
      - eval_time: 3m
        alertname: NoBlocks
        exp_alerts:
          - exp_labels: {severity: critical, network: n}
            exp_annotations:
              summary: No layer had a block for 13 layers
              runbook: deploy/monitoring/runbook.md#noblocks
      - {eval_time: 2m, alertname: BallotsWaiting}
      - eval_time: 3m
        alertname: BallotsWaiting
        exp_alerts:
          - exp_labels: {severity: critical, network: n}
            exp_annotations:
              summary: Ballots have waited for a beacon for 12 layers
              runbook: deploy/monitoring/runbook.md#ballotswaiting

  - name: identities and PoST
    interval: 15s
    input_series:
      - {series: 'smeshery_consensus_epoch_layers', values: '100x60'}
      - {series: 'smeshery_consensus_layer_duration_seconds', values: '60x60'}
      - {series: 'smeshery_activation_registration_closes_seconds', values: '300-15x60'}
      - {series: 'smeshery_activation_identity_steps{step="registering"}', values: '1x60'}
      - {series: 'smeshery_activation_publish_ends_seconds', values: '900-15x60'}
      - {series: 'smeshery_activation_signatures_total{slot="ballot",outcome="refused"}', values: '0x10 1x50'}
      - {series: 'smeshery_activation_tasks_oldest_seconds{kind="PostProve",state="waiting"}', values: '0+15x60'}
      - {series: 'smeshery_activation_tasks_open{kind="PostProve",state="running"}', values: '0x60'}
      - {series: 'smeshery_activation_tasks_oldest_seconds{kind="PostInit",state="waiting"}', values: '0+15x60'}
      - {series: 'smeshery_activation_tasks_open{kind="PostInit",state="running"}', values: '1x60'}
      - {series: 'smeshery_activation_tasks_total{kind="PostInit",event="lost"}', values: '0x10 1x50'}
      - {series: 'smeshery_activation_post_data_unavailable', values: '2x60'}
    alert_rule_test:
      - {eval_time: 1m, alertname: RegistrationMissing}
      - eval_time: 4m15s
        alertname: RegistrationMissing
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: An identity is not registered with any PoET and its round begins in 45s
              runbook: deploy/monitoring/runbook.md#registrationmissing
      - {eval_time: 5m, alertname: ATXNotPublished}
      - eval_time: 6m
        alertname: ATXNotPublished
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: An identity has 9m 0s left to publish its ATX
              runbook: deploy/monitoring/runbook.md#atxnotpublished
      - {eval_time: 2m, alertname: GuardRefusal}
      - eval_time: 5m
        alertname: GuardRefusal
        exp_alerts:
          - exp_labels: {severity: critical, slot: ballot}
            exp_annotations:
              summary: The guard refused 1 signatures of kind ballot
              runbook: deploy/monitoring/runbook.md#guardrefusal
      - {eval_time: 1m, alertname: PostDataUnavailable}
      - eval_time: 5m
        alertname: PostDataUnavailable
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: The PoST data of 2 identities is missing or damaged
              runbook: deploy/monitoring/runbook.md#postdataunavailable
      - eval_time: 5m
        alertname: TaskWithoutWorker
        exp_alerts:
          - exp_labels: {severity: critical, kind: PostProve}
            exp_annotations:
              summary: Tasks of kind PostProve have waited 5m 0s without a worker
              runbook: deploy/monitoring/runbook.md#taskwithoutworker
      - eval_time: 5m
        alertname: WorkerLost
        exp_alerts:
          - exp_labels: {severity: warning, kind: PostInit}
            exp_annotations:
              summary: A worker was lost while it had a task of kind PostInit
              runbook: deploy/monitoring/runbook.md#workerlost

  - name: plumbing
    interval: 15s
    input_series:
      - {series: 'smeshery_state_outbox_oldest_seconds', values: '0x4 0+15x20'}
      - {series: 'smeshery_consensus_outbox_oldest_seconds', values: '1x24'}
      - {series: 'smeshery_consensus_bus_queue_dropped_total{subject="gossip.in.hare"}', values: '0x8 50x20'}
      - {series: 'smeshery_activation_bus_queue_dropped_total{subject="gossip.in.atx"}', values: '0x28'}
      - {series: 'smeshery_state_database_server_connections', values: '95x24'}
      - {series: 'smeshery_state_database_server_connections_limit', values: '100x24'}
      - {series: 'smeshery_state_database_up', values: '1x24'}
      - {series: 'smeshery_poet_database_up', values: '0x24'}
      - {series: 'smeshery_process_disk_free_bytes{directory="data",instance="i"}', values: '50000000000x24'}
      - {series: 'smeshery_process_disk_size_bytes{directory="data",instance="i"}', values: '1000000000000x24'}
      - {series: 'smeshery_api_gateway_calls_total{method="/a/B",code="Internal"}', values: '0+1x24'}
      - {series: 'smeshery_api_gateway_calls_total{method="/a/B",code="OK"}', values: '0+3x24'}
      - {series: 'smeshery_api_gateway_calls_total{method="/a/C",code="NotFound"}', values: '0+3x24'}
    alert_rule_test:
      - {eval_time: 2m, alertname: OutboxOld}
      - eval_time: 5m
        alertname: OutboxOld
        exp_alerts:
          - exp_labels: {severity: critical, service: state}
            exp_annotations:
              summary: A message has waited 3m 45s in the outbox of state
              runbook: deploy/monitoring/runbook.md#outboxold
      - eval_time: 5m
        alertname: QueueDropping
        exp_alerts:
          - exp_labels: {severity: warning, service: consensus, subject: gossip.in.hare}
            exp_annotations:
              summary: consensus dropped 50 messages of gossip.in.hare
              runbook: deploy/monitoring/runbook.md#queuedropping
      - eval_time: 5m
        alertname: DatabaseConnectionsExhausted
        exp_alerts:
          - exp_labels: {severity: critical, service: state}
            exp_annotations:
              summary: Postgres has 95% of its connections in use
              runbook: deploy/monitoring/runbook.md#databaseconnectionsexhausted
      - eval_time: 5m
        alertname: DatabaseDown
        exp_alerts:
          - exp_labels: {severity: critical, service: poet}
            exp_annotations:
              summary: poet cannot reach Postgres
              runbook: deploy/monitoring/runbook.md#databasedown
      - eval_time: 5m
        alertname: DiskLow
        exp_alerts:
          - exp_labels: {severity: warning, directory: data, instance: i}
            exp_annotations:
              summary: 5% of the disk with data is free
              runbook: deploy/monitoring/runbook.md#disklow
      - eval_time: 5m
        alertname: ApiErrors
        exp_alerts:
          - exp_labels: {severity: warning, method: /a/B}
            exp_annotations:
              summary: 25% of calls of /a/B fail
              runbook: deploy/monitoring/runbook.md#apierrors
  - name: a machine is lost, and then the operator
    interval: 1m
    input_series:
      - {series: 'smeshery_operator_resources{kind="Identity",reason="WaitingForKubernetesNode"}', values: '16x15 stale'}
      - {series: 'smeshery_operator_resources{kind="Identity",reason="KubernetesNodeLost"}', values: '3x15 stale'}
    promql_expr_test:
      - expr: count by (alertname, reason) (ALERTS{alertname=~"OperatorMissing|ResourcesNotReady", alertstate="firing"})
        eval_time: 12m
        exp_samples: [{labels: '{alertname="ResourcesNotReady", reason="KubernetesNodeLost"}', value: 1}]
      - expr: count by (alertname, reason) (ALERTS{alertname=~"OperatorMissing|ResourcesNotReady", alertstate="firing"})
        eval_time: 23m
        exp_samples: [{labels: '{alertname="OperatorMissing"}', value: 1}]
