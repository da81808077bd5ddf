package problems

import "time"

var apiProblems = []*Problem{
	{
		Name: "WebhookFailing", For: 5 * time.Minute, Severity: Warning,
		Check:     exceeds(metric("api_gateway_webhook_failing").by("setting"), 0),
		Logs:      []string{"webhook request failed; retrying"},
		Summary:   "Requests to the URL in {subject} fail",
		Meaning:   "Problems or heartbeats do not reach you. The gateway retries until they do.",
		Diagnosis: "Logs of api-gateway for `webhook request failed`; `smeshery node test-webhook`.",
		Resolution: "Correct what the error names. A change of the file with the URL needs no restart. In " +
			"Kubernetes, `webhook.egress` of the chart must allow the connection.",
	},
}
