package contract

import "github.com/smeshery/smeshery/pkg/wire"

// AuditRequest has an operator's action before it begins, or with ID its result.
type AuditRequest struct {
	Actor       string `json:"actor,omitempty"`
	Description string `json:"description,omitempty"`
	// ID is that of the first reply; Error is empty if the action succeeded.
	ID    int64  `json:"id,omitempty"`
	Error string `json:"error,omitempty"`
}

// AuditReply names the new row of the audit.
type AuditReply struct {
	ID int64 `json:"id"`
}

// Audit appends to activation's audit, for the gateway, which cannot write tables. A repeat adds
// another row.
func Audit() Endpoint[AuditRequest, AuditReply] {
	return Endpoint[AuditRequest, AuditReply]{
		subject: "activation.actions.audit", owner: ActivationService,
		Request: asJSON[AuditRequest](1), Reply: asJSON[AuditReply](1),
	}
}

// DataRequest requests work on an identity's PoST data: a check, or without one that missing data is
// initialized.
type DataRequest struct {
	Node  wire.NodeID     `json:"node"`
	Check *PostCheckInput `json:"check,omitempty"`
}

// RequestData replies when the request is stored. Conflict: the data's state does not allow it. A
// repeat joins the open task.
func RequestData() Endpoint[DataRequest, None] {
	return Endpoint[DataRequest, None]{
		subject: "activation.actions.data", owner: ActivationService, Request: asJSON[DataRequest](1), Reply: none(),
	}
}

// LogLevel has the arguments of telemetry.Levels.Set.
type LogLevel struct {
	Module string `json:"module"`
	Level  string `json:"level"`
}

// LogLevels notifies all processes that an operator changed a log level, best-effort.
func LogLevels() Topic[LogLevel] {
	return Topic[LogLevel]{subject: "gateway.log_level", owner: APIService, Form: asJSON[LogLevel](1)}
}
