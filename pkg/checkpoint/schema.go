package checkpoint

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
)

// kind is the JSON type of a value, which its first byte determines.
type kind byte

// Kinds in the schema.
const (
	kindString  kind = '"'
	kindObject  kind = '{'
	kindInteger kind = '0'
)

// atxMembers returns the members that every ATX must have.
func atxMembers() map[string]kind {
	return map[string]kind{
		"id": kindString, "epoch": kindInteger, "commitmentAtx": kindString, "vrfNonce": kindInteger,
		"baseTickHeight": kindInteger, "tickCount": kindInteger, "publicKey": kindString, "sequence": kindInteger,
		"coinbase": kindString, "numUnits": kindInteger, "units": kindObject,
	}
}

// checkATX checks an item of a valid JSON text against the published schema (spec 07 §11.2).
func checkATX(raw []byte, where string) error {
	atx, err := members(raw, where)
	if err != nil {
		return err
	}
	if err := require(atx, where, atxMembers()); err != nil {
		return err
	}
	units, err := members(atx["units"], where)
	if err != nil {
		return err
	}
	for _, value := range units {
		if !value.is(kindInteger) {
			return violation(where, "units")
		}
	}
	return nil
}

// member is the JSON text of a value.
type member json.RawMessage

// UnmarshalJSON implements json.Unmarshaler.
func (m *member) UnmarshalJSON(raw []byte) error {
	*m = bytes.Clone(raw)
	return nil
}

func (m member) is(want kind) bool {
	if len(m) == 0 {
		return false
	}
	if want == kindInteger {
		return isInteger(string(m))
	}
	return kind(m[0]) == want
}

// isInteger reports whether a JSON number in any notation is an integer.
func isInteger(number string) bool {
	c := number[0]
	isDigit := c >= '0' && c <= '9'
	if c != '-' && !isDigit {
		return false
	}
	if _, err := strconv.ParseInt(number, 10, 64); err == nil {
		return true
	}
	f, err := strconv.ParseFloat(number, 64)
	return err == nil && f == math.Trunc(f)
}

func members[T ~[]byte](raw T, where string) (map[string]member, error) {
	var out map[string]member
	if !member(raw).is(kindObject) {
		return nil, violation(where, "type")
	}
	if err := json.Unmarshal(raw, &out); err != nil {
		return nil, violation(where, "type")
	}
	return out, nil
}

func require(have map[string]member, where string, want map[string]kind) error {
	for _, name := range slices.Sorted(maps.Keys(want)) {
		if !have[name].is(want[name]) {
			return violation(where, name)
		}
	}
	return nil
}

func violation(where, what string) error { return fmt.Errorf("%w: %s of %s", ErrSchema, what, where) }
