package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
)

var apiProblems = []*Problem{
	{
		Name: "WebhookFailing", For: 5 * time.Minute, Severity: Warning,
		Code:      health.WebhookFailing,
		Summary:   "Requests to the URL in {subject} are failing",
		Meaning:   "Problem notifications or heartbeats are not reaching you. The gateway keeps retrying.",
		Diagnosis: "Search the api-gateway log for `webhook request failed`, and run `smeshery node test-webhook`.",
		Resolution: "Fix the reported error. Changes to the URL file take effect without a restart. In Kubernetes, " +
			"the chart value `webhook.egress` must allow the connection.",
	},
}
