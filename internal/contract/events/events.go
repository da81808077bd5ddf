package events

import (
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
)

// Body is the content of an event of one kind.
type Body interface {
	protobuf.Message
	// Kind returns the name of the kind for subjects and logs.
	Kind() string
}

// New returns the message for an event. id must be unique for the service and kind, and the same
// if the event is created again after a crash. If id is empty, duplicates are possible.
func New(service string, at time.Time, id string, body Body) (contract.Outgoing, error) {
	data, err := protobuf.Marshal(body)
	if err != nil {
		return contract.Outgoing{}, fmt.Errorf("event %s: %w", body.Kind(), err)
	}
	if id == "" {
		id = fmt.Sprint(at.UnixNano())
	}
	return contract.Events(service, body.Kind()).Outgoing(contract.Event{
		ID: body.Kind() + "." + id, Kind: body.Kind(), Service: service, At: at, Data: data,
	})
}

// Decode returns the body of an event; nil for a kind that was removed since the event was stored.
func Decode(e contract.Event) (Body, error) {
	empty, ok := kinds[e.Kind]
	if !ok {
		return nil, nil
	}
	body := empty()
	if err := protobuf.Unmarshal(e.Data, body); err != nil {
		return nil, fmt.Errorf("event %s %s: %w", e.Kind, e.ID, err)
	}
	return body, nil
}
