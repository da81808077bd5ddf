package problems

import "time"

const failedCallCodes = "unavailable|internal|late|failed"

var requestsFailing = &Problem{
	Name: "RequestsFailing", Severity: Warning, Window: quietTime,
	Check: anyOf(
		symptom("{service} cannot renew its leases",
			keepsRising(metric("*_lease_renewals_failed_total"), 2)),
		symptom("Calls of {service} to {subject} fail",
			keepsRising(metric("*_bus_calls_total").by("subject").where("code", failedCallCodes), 5)),
		symptom("{percent} of calls of {subject} fail",
			failingAPICalls),
		symptom("The bootstrap server cannot send {subject}",
			keepsRising(metric("bootstrap_requests_total").by("document").where("status", "5.."), 0)),
		symptom("The PoET returns internal errors for {subject}",
			keepsRising(metric("poet_request_seconds").by("operation").where("status", "5.."), 0)),
		symptom("The certifier returns internal errors",
			rises(certified("5.."), 0, 10*time.Minute)),
		symptom("Signatures were requested from a process without the identity's lease",
			keepsRising(metric("activation_signatures_total").where("outcome", "not_held"), 5)),
		symptom("Queries of {service} are cancelled, or lose their connection to Postgres",
			keepsRising(failedQueries.where("class", "connection|57"), 0)),
	),
	Logs:   []string{"lease renewal failed", "certifying failed"},
	AnyLog: true,
	Meaning: "Requests between the services, to Postgres, or of clients end with errors. The few seconds of a " +
		"failover do not count.",
	Diagnosis: "`/readyz` and the log of the service that should reply. The name of a call begins with that " +
		"service.",
	Resolution: "Correct the error in the log of the service that should reply. The requests are retried.",
}

func failingAPICalls(m Metrics) Values {
	calls := metric("api_gateway_calls_total").by("method")
	failed := keepsRising(calls.where("code", "Internal|Unknown|Unavailable|DataLoss"), 0)(m)
	return failed.per(m.Rise(calls, failureWindow)).above(0.05)
}
