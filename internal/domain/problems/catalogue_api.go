package problems

import "time"

var apiProblems = []*Problem{
	{
		Name: "ApiErrors", For: outlastsBurst, Severity: Warning, Window: quietTime,
		Check: func(m Metrics) Values {
			calls := metric("api_gateway_calls_total").by("method")
			failed := keepsRising(calls.where("code", "Internal|Unknown|Unavailable|DataLoss"), 0, 5*time.Minute)(m)
			return failed.per(m.Rise(calls, 5*time.Minute)).above(0.05)
		},
		Summary:    "{percent} of calls of {subject} fail",
		Meaning:    "Clients of the API get internal errors.",
		Diagnosis:  "Logs of api-gateway; whether the services behind it are available (CallsFailing).",
		Resolution: "Restore the service behind it, or Postgres.",
	},
	{
		Name: "ApiSlow", For: 5 * time.Minute, Severity: Warning, Window: 5 * time.Minute,
		Check: func(m Metrics) Values {
			calls := metric("api_gateway_call_seconds").by("method").except("method", ".*(Stream|Watch).*")
			return m.Rise(calls.over(5), 5*time.Minute).per(m.Rise(calls, 5*time.Minute)).above(0.05)
		},
		Summary:    "{percent} of calls of {subject} are slow",
		Meaning:    "Clients wait for more than five seconds. Smeshing is not affected.",
		Diagnosis:  "Dashboard Database of api_gateway.",
		Resolution: "Limit the heaviest clients; add gateways; check the plans of slow queries.",
	},
	{
		Name: "WebhookFailing", For: 5 * time.Minute, Severity: Warning,
		Check:     exceeds(metric("api_gateway_webhook_failing").by("setting"), 0),
		Logs:      []string{"webhook request failed; retrying"},
		Summary:   "Requests to the URL in {subject} fail",
		Meaning:   "Problems or heartbeats do not reach you. The gateway retries until they do.",
		Diagnosis: "Logs of api-gateway for `webhook request failed`; `smeshery node test-webhook`.",
		Resolution: "Correct the URL in its file, which needs no restart. In Kubernetes, check `webhook.egress` of " +
			"the chart.",
	},
	{
		Name: "ApiPanicked", Severity: Critical, Window: 15 * time.Minute,
		Check:      rises(metric("api_gateway_panics_total"), 0, 15*time.Minute),
		CanCause:   []string{"ApiErrors"},
		Summary:    "A handler of the API panicked",
		Meaning:    "A bug. The call failed; the process keeps running.",
		Diagnosis:  "The log of api-gateway with method and stack.",
		Resolution: "Report it with the log.",
	},
}
