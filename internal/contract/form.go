package contract

import (
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/pkg/codec"
)

// Form encodes a Go type as a message of api/bus/v1, and decodes it.
type Form[T any] struct {
	Encode func(v *T) ([]byte, error)
	// Decode may keep b.
	Decode func(b []byte, v *T) error
}

// message is the form of a generated type.
func message[T any, P protobuf.Pointer[T]]() Form[T] {
	return Form[T]{
		Encode: func(v *T) ([]byte, error) { return protobuf.Marshal(P(v)) },
		Decode: func(b []byte, v *T) error { return protobuf.Unmarshal(b, P(v)) },
	}
}

// raw is a ProtocolObject, given as its bytes.
func raw() Form[[]byte] {
	return Form[[]byte]{
		Encode: func(v *[]byte) ([]byte, error) { return protobuf.Marshal(&ProtocolObject{Body: *v}) },
		Decode: func(b []byte, v *[]byte) error {
			var m ProtocolObject
			err := protobuf.Unmarshal(b, &m)
			*v = m.Body
			return err
		},
	}
}

// object is a ProtocolObject, given as a type of package wire.
func object[T any, P codec.Pointer[T]]() Form[T] {
	return Form[T]{
		Encode: func(v *T) ([]byte, error) {
			body, err := codec.Encode(P(v))
			if err != nil {
				return nil, err
			}
			return raw().Encode(&body)
		},
		Decode: func(b []byte, v *T) error {
			if err := raw().Decode(b, &b); err != nil {
				return err
			}
			return codec.Decode(b, P(v))
		},
	}
}
