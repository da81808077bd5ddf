package monitoring

import "time"

// OperatorResources is the operator's gauge of resources by kind, and by the reason of their
// condition Ready. Only its leader has it.
const OperatorResources = "smeshery_operator_resources"

func operatorAlerts() Group {
	return Group{Name: "operator", Title: "Kubernetes operator", Alerts: []Alert{
		{
			Name: "OperatorMissing", For: 5 * time.Minute, Severity: Critical,
			Expr:       "(max by (network) (last_over_time(" + OperatorResources + "[1d])) > 0)\nunless on (network) " + OperatorResources,
			Summary:    "No operator leads",
			Meaning:    "No workers start. A cycle gap without the operator costs all its identities an epoch.",
			Diagnosis:  "`kubectl logs deployment/RELEASE-operator`; it logs `waiting for a server` while it cannot log in to Postgres or NATS.",
			Resolution: "Restore its pods, or the server. If you removed the operator, silence the alert: it ends after a day.",
		},
		{
			Name: "ResourcesNotReady", For: 10 * time.Minute, Severity: Critical,
			Expr:       "max by (network, kind, reason) (" + OperatorResources + `{reason!~"Ready|Probing|Quarantined|WaitingForKubernetesNode"}) > 0`,
			Summary:    "{{ $value | humanize }} resources of kind {{ $labels.kind }} report {{ $labels.reason }}",
			Meaning:    "Identities are not initialized, or may miss their next proof.",
			Diagnosis:  "`kubectl get smeshery`, then `kubectl describe` of one with that status.",
			Resolution: "Do what the message of its condition says; docs/operations/operator.md lists all reasons.",
		},
	}}
}
