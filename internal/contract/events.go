package contract

// Events returns the topic of a service's events of a kind. Neither may contain a dot.
func Events(service, kind string) Topic[Event] {
	return Topic[Event]{
		subject: "events." + service + "." + kind, owner: service, stream: EventsStream, Form: message[Event](),
	}
}

// AllEvents returns the topic of all events of all services, for consumers.
func AllEvents() Topic[Event] {
	return Topic[Event]{subject: "events.>", stream: EventsStream, Form: message[Event]()}
}
