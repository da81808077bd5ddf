package contract

import "time"

// ProblemsInterval is how often a process reports its problems.
const ProblemsInterval = 10 * time.Second

// Problems notifies the gateways of a service's problems, best-effort. A process sends a report after
// each check that finds some, and an empty one when they have ended.
func Problems(service string) Topic[ProblemReport] {
	return Topic[ProblemReport]{subject: service + ".problems", owner: service, Form: message[ProblemReport]()}
}

// WebhookStates notifies the gateways of what one of them has sent to the webhook, best-effort.
func WebhookStates() Topic[WebhookState] {
	return Topic[WebhookState]{subject: "gateway.webhook", owner: APIService, Form: message[WebhookState]()}
}

// DiagnosticsRequests notifies all processes that a gateway collects a support bundle, best-effort.
func DiagnosticsRequests() Topic[DiagnosticsRequest] {
	return Topic[DiagnosticsRequest]{
		subject: "gateway.diagnose", owner: APIService, Form: message[DiagnosticsRequest](),
	}
}

// Diagnostics sends that gateway the files of a process, with the credentials of one of its services, best-effort.
func Diagnostics(service string) Topic[DiagnosticFile] {
	return Topic[DiagnosticFile]{subject: service + ".diagnostics", owner: service, Form: message[DiagnosticFile]()}
}
