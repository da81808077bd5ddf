package events

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
)

// Body is the content of an event of one kind.
type Body interface {
	// Kind returns the name of the kind for subjects and logs.
	Kind() string
}

// New returns the message for an event. id must be unique for the service and kind, and the same
// if the event is created again after a crash. If id is empty, duplicates are possible.
func New(service string, at time.Time, id string, body Body) (contract.Outgoing, error) {
	data, err := json.Marshal(body)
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

// Decode returns the body of an event; nil for unknown kinds, which newer releases may publish.
func Decode(e contract.Event) (Body, error) {
	empty, ok := kinds[e.Kind]
	if !ok {
		return nil, nil
	}
	body := empty()
	if err := json.Unmarshal(e.Data, body); err != nil {
		return nil, fmt.Errorf("event %s %s: %w", e.Kind, e.ID, err)
	}
	return body, nil
}

func empty[T any, P interface {
	*T
	Body
}]() Body {
	return P(new(T))
}

// kinds has a function for each kind that returns an empty body.
var kinds = func() map[string]func() Body {
	out := make(map[string]func() Body)
	for _, f := range []func() Body{
		empty[Transactions], empty[LayerExecuted], empty[LayersReverted], empty[LayerUpdate], empty[ActivationStored], empty[MalfeasanceStored],
		empty[Proposal], empty[Beacon], empty[Eligibilities], empty[InitStart], empty[InitComplete], empty[InitFailed],
		empty[InitProgress], empty[PostServiceStarted], empty[PostServiceStopped], empty[PostServiceUnknown], empty[PostServiceUnproven],
		empty[PostStart], empty[PostComplete], empty[PoetWaitRound], empty[PoetRegistered], empty[PoetWaitProof],
		empty[PoetProofDownloaded], empty[PoetBestProof], empty[ATXPublished], empty[LocalMalfeasance], empty[IdentityCopied],
	} {
		out[f().Kind()] = f
	}
	return out
}()
