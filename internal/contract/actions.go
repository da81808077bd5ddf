package contract

// Audit appends to activation's audit, for the gateway, which cannot write tables. A repeat adds
// another row.
func Audit() Endpoint[AuditRequest, AuditReply] {
	return Endpoint[AuditRequest, AuditReply]{
		subject: "activation.actions.audit", owner: ActivationService,
		Request: message[AuditRequest](), Reply: message[AuditReply](),
	}
}

// EndSession replies when it is stored that a session of the console has ended. A repeat changes nothing.
func EndSession() Endpoint[EndSessionRequest, None] {
	return Endpoint[EndSessionRequest, None]{
		subject: "activation.actions.end_session", owner: ActivationService,
		Request: message[EndSessionRequest](), Reply: message[None](),
	}
}

// RequestData replies when the request is stored. Conflict: the data's state does not allow it. A
// repeat joins the open task.
func RequestData() Endpoint[DataRequest, None] {
	return Endpoint[DataRequest, None]{
		subject: "activation.actions.data", owner: ActivationService,
		Request: message[DataRequest](), Reply: message[None](),
	}
}

// LogLevels notifies all processes that an operator changed a log level, best-effort.
func LogLevels() Topic[LogLevel] {
	return Topic[LogLevel]{subject: "gateway.log_level", owner: APIService, Form: message[LogLevel]()}
}
