# Labels by which the Prometheus Operator selects the rules.
ruleLabels: {}
# Labels by which Grafana's sidecar finds the dashboards.
dashboardLabels: {grafana_dashboard: "1"}
