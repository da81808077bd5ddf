package contract

// Events returns the form of a service's events of a kind in its outbox.
func Events(service, kind string) Queued[Event] {
	return Queued[Event]{subject: "events." + service + "." + kind, Form: message[Event]()}
}

// NewEvents notifies that a service has added events to the feed. It may be lost; gateways poll as well.
func NewEvents() Topic[None] {
	return Topic[None]{subject: "feed.events", Form: message[None]()}
}
