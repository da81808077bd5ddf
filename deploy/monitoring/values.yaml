# Labels by which the Prometheus Operator selects the rules.
ruleLabels: {}
# The address of the list of problems. Each alert links to its entry there, in the annotation `runbook_url`.
runbookURL: https://smeshery.github.io/smeshery/reference/problems/
# Labels by which Grafana's sidecar finds the dashboards.
dashboardLabels: {grafana_dashboard: "1"}
alertmanagerConfig:
  # Installs an AlertmanagerConfig, with which a cause inhibits the alerts of its consequences. All alerts then get the
  # label `namespace` of this release, because the Prometheus Operator applies the resource only to such alerts.
  enabled: false
  # Labels by which the Prometheus Operator selects the AlertmanagerConfig.
  labels: {}
  # A receiver of an AlertmanagerConfig without its name, such as `{webhookConfigs: [{url: "http://chat"}]}`. With it, the
  # resource also has the routes in which a consequence waits for its cause. Without it, your own routes must wait.
  receiver: {}
