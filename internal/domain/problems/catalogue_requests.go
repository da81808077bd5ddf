package problems

import "time"

const failedCallCodes = "unavailable|internal|late|failed"

var requestsFailing = &Problem{
	Name: "RequestsFailing", Severity: Warning, Window: quietTime,
	Check: anyOf(
		symptom("{service} cannot renew its leases",
			keepsRising(metric("*_lease_renewals_failed_total"), 2)),
		symptom("Calls from {service} to {subject} are failing",
			keepsRising(metric("*_bus_calls_total").by("subject").where("code", failedCallCodes), 5)),
		symptom("Calls from workers to {subject} are failing",
			keepsRising(metric("activation_queue_calls_total").by("method").where("code", "internal|late|busy"), 5)),
		symptom("{percent} of calls to {subject} are failing",
			failingAPICalls),
		symptom("The bootstrap server cannot send {subject}",
			keepsRising(metric("bootstrap_requests_total").by("document").where("status", "5.."), 0)),
		symptom("The PoET is returning internal errors for {subject}",
			keepsRising(metric("poet_request_seconds").by("operation").where("status", "5.."), 0)),
		symptom("The certifier is returning internal errors",
			rises(certified("5.."), 0, 10*time.Minute)),
		symptom("Signatures were requested from a process without the identity's lease",
			keepsRising(metric("activation_signatures_total").where("outcome", "not_held"), 5)),
		symptom("Queries from {service} are being cancelled or losing their Postgres connection",
			keepsRising(failedQueries.where("class", "connection|57"), 0)),
	),
	Logs:   []string{"lease renewal failed", "certifying failed"},
	AnyLog: true,
	Meaning: "Requests between services, to Postgres or from clients are failing. The few seconds of a failover do " +
		"not count.",
	Diagnosis:  "Check `/readyz` and the log of the service being called. A call's name starts with that service.",
	Resolution: "Fix the error in the log of the service being called. The requests are retried.",
}

func failingAPICalls(m Metrics) Values {
	calls := metric("api_gateway_calls_total").by("method")
	failed := keepsRising(calls.where("code", "Internal|Unknown|Unavailable|DataLoss"), 0)(m)
	return failed.per(m.Rise(calls, failureWindow)).above(0.05)
}
