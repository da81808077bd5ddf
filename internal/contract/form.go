package contract

import (
	"encoding/json"
	"fmt"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/pkg/codec"
)

// Form encodes a type into a NATS message, and decodes it.
type Form[T any] struct {
	Put func(m *nats.Msg, v *T) error
	Get func(m *nats.Msg, v *T) error
}

// scale is the SCALE encoding (spec 01 §2), for frequent messages.
func scale[T any, P codec.Pointer[T]]() Form[T] {
	return Form[T]{
		Put: func(m *nats.Msg, v *T) (err error) { m.Data, err = codec.Append(nil, P(v)); return },
		Get: func(m *nats.Msg, v *T) error { return codec.Decode(m.Data, P(v)) },
	}
}

// versioned is the envelope of JSON messages. Readers ignore unknown fields, so that newer
// releases can add some; V is increased for incompatible changes.
type versioned[T any] struct {
	V    int `json:"v"`
	Body T   `json:"body"`
}

// asJSON is for rare messages, and for those that people read.
func asJSON[T any](version int) Form[T] {
	return Form[T]{
		Put: func(m *nats.Msg, v *T) (err error) {
			m.Data, err = json.Marshal(versioned[*T]{version, v})
			return
		},
		Get: func(m *nats.Msg, v *T) error {
			in := versioned[T]{}
			if err := json.Unmarshal(m.Data, &in); err != nil {
				return err
			}
			if in.V > version {
				return fmt.Errorf("message version %d, expected at most %d", in.V, version)
			}
			*v = in.Body
			return nil
		},
	}
}

// raw uses the bytes as they are.
func raw[T ~[]byte]() Form[T] {
	return Form[T]{
		Put: func(m *nats.Msg, v *T) error { m.Data = *v; return nil },
		Get: func(m *nats.Msg, v *T) error { *v = m.Data; return nil },
	}
}

// None is a request or a reply without content.
type None struct{}

func none() Form[None] {
	return Form[None]{
		Put: func(*nats.Msg, *None) error { return nil },
		Get: func(*nats.Msg, *None) error { return nil },
	}
}
