package rest

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// Requests leave out the fields that are not set, and responses have all (spec 03 §12.4, §14.1).
var (
	asRequest  = protojson.MarshalOptions{}
	asResponse = protojson.MarshalOptions{EmitUnpopulated: true}
)

// encode returns the JSON of a message, without the blanks by which protojson varies its output.
func encode(as protojson.MarshalOptions, m proto.Message) []byte {
	raw, err := as.Marshal(m)
	if err != nil {
		panic(err) // all callers pass valid texts and times
	}
	return compact(json.RawMessage(raw))
}

// decode ignores unknown fields. An empty body is an empty message.
func decode(body []byte, m proto.Message) error {
	if len(bytes.TrimSpace(body)) == 0 {
		return nil
	}
	if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(body, m); err != nil {
		return fmt.Errorf("%.200s", err.Error()) // it quotes a value of any length
	}
	return nil
}

// compact returns JSON without escapes for HTML, as in the protobuf mapping.
func compact(v any) []byte {
	var buf bytes.Buffer
	encoder := json.NewEncoder(&buf)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(v); err != nil {
		panic(err) // all callers pass strings, integers or valid JSON
	}
	return bytes.TrimSuffix(buf.Bytes(), []byte("\n"))
}

// base64Text is a byte string in JSON; nil is an empty string, not null.
type base64Text []byte

func (b base64Text) MarshalText() ([]byte, error) {
	return base64.StdEncoding.AppendEncode(nil, b), nil
}

// UnmarshalText reads standard or URL-safe base64 with or without padding, and reuses the memory of b.
func (b *base64Text) UnmarshalText(text []byte) (err error) {
	encoding := base64.StdEncoding
	if bytes.ContainsAny(text, "-_") {
		encoding = base64.URLEncoding
	}
	if len(text)%4 != 0 {
		encoding = encoding.WithPadding(base64.NoPadding)
	}
	*b, err = encoding.AppendDecode((*b)[:0], text)
	return err
}
