package contract

import (
	"encoding/json"
	"time"
)

// Event is an event for users of the API. Services publish events through their outboxes;
// consumers detect duplicates by ID.
type Event struct {
	// ID is unique among the events of its service.
	ID string `json:"id"`
	// Kind is a name such as "atx_published".
	Kind string `json:"kind"`
	// Service is the name of the service that published it.
	Service string `json:"service"`
	// At is the time by that service's clock.
	At time.Time `json:"at"`
	// Data depends on Kind.
	Data json.RawMessage `json:"data,omitempty"`
}

// Events returns the topic of a service's events of a kind. Neither may contain a dot.
func Events(service, kind string) Topic[Event] {
	return Topic[Event]{subject: "events." + service + "." + kind, owner: service, stream: EventsStream, Form: asJSON[Event](1)}
}

// AllEvents returns the topic of all events of all services, for consumers.
func AllEvents() Topic[Event] {
	return Topic[Event]{subject: "events.>", stream: EventsStream, Form: asJSON[Event](1)}
}
