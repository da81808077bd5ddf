package records

import (
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Progress is what an identity has done for its next ATX. Its parts have the columns of the tables
// of the same subject, with unsigned 64-bit values as signed ones.
type Progress struct {
	InitialPost   *InitialPost   `json:"initial_post,omitempty"`
	Challenge     *Challenge     `json:"challenge,omitempty"`
	Registrations []Registration `json:"registrations,omitempty"`
	NIPoST        *NIPoST        `json:"nipost,omitempty"`
	Certificates  []Certificate  `json:"certificates,omitempty"`
	// Schedule has the identity's PoET schedule, and the times of its challenge.
	Schedule *schedule.State `json:"schedule,omitempty"`
	// Data is set if the identity has PoST data, which is then never initialized again.
	Data *Data `json:"data,omitempty"`
	// PoetProof is the encoded proof that the challenge refers to: the ATX is not valid on a node
	// that lacks it.
	PoetProof Bytes `json:"poet_proof,omitempty"`
}

// InitialPost is a row of initial_posts.
type InitialPost struct {
	Nonce      int64 `json:"nonce"`
	Indices    Bytes `json:"indices"`
	Pow        int64 `json:"pow"`
	Challenge  Bytes `json:"challenge"`
	Units      int64 `json:"units"`
	Commitment Bytes `json:"commitment"`
	VRFNonce   int64 `json:"vrf_nonce"`
}

// Challenge is a row of challenges. An initial ATX has no previous one, but a
// commitment and a PoST proof.
type Challenge struct {
	PublishEpoch uint32 `json:"publish_epoch"`
	Sequence     int64  `json:"sequence"`
	Previous     Bytes  `json:"previous,omitempty"`
	Positioning  Bytes  `json:"positioning"`
	Commitment   Bytes  `json:"commitment,omitempty"`
	Nonce        *int64 `json:"nonce,omitempty"`
	Indices      Bytes  `json:"indices,omitempty"`
	Pow          *int64 `json:"pow,omitempty"`
	PoetRef      Bytes  `json:"poet_ref,omitempty"`
	Poet         string `json:"poet,omitempty"`
	MemberNodes  Bytes  `json:"member_nodes,omitempty"`
	Withheld     Bytes  `json:"withheld,omitempty"`
	MemberIndex  *int64 `json:"member_index,omitempty"`
}

// Registration is a row of registrations; RoundEnd is in nanoseconds since 1970.
type Registration struct {
	Poet      string `json:"poet"`
	PoetKey   Bytes  `json:"poet_key,omitempty"`
	Challenge Bytes  `json:"challenge"`
	Round     string `json:"round"`
	RoundEnd  int64  `json:"round_end"`
}

// NIPoST is a row of niposts.
type NIPoST struct {
	Nonce         int64 `json:"nonce"`
	Indices       Bytes `json:"indices"`
	Pow           int64 `json:"pow"`
	LabelsPerUnit int64 `json:"labels_per_unit"`
	Units         int64 `json:"units"`
	VRFNonce      int64 `json:"vrf_nonce"`
	Coinbase      Bytes `json:"coinbase"`
}

// Certificate is a row of certificates.
type Certificate struct {
	Certifier Bytes `json:"certifier"`
	Data      Bytes `json:"data"`
	Signature Bytes `json:"signature"`
}

// Data is a row of initializations.
type Data struct {
	Commitment Bytes `json:"commitment"`
	Units      int64 `json:"units"`
	Complete   bool  `json:"complete"`
}

// Bytes are written as Postgres writes them: \x and hex.
type Bytes []byte

// MarshalText implements encoding.TextMarshaler.
func (b Bytes) MarshalText() ([]byte, error) { return hex.AppendEncode([]byte(`\x`), b), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *Bytes) UnmarshalText(text []byte) error {
	if len(text) < 2 || string(text[:2]) != `\x` {
		return errors.New(`bytes must begin with \x`)
	}
	raw, err := hex.DecodeString(string(text[2:]))
	*b = raw
	return err
}

// The lengths of fields, in bytes.
const (
	hashSize    = len(wire.Hash32{})
	addressSize = len(wire.Address{})
	poetKeySize = ed25519.PublicKeySize
)

// check reports what the tables would reject.
func (p *Progress) check() error {
	var problems []error
	if post := p.InitialPost; post != nil {
		problems = append(problems,
			checkLength("challenge of the initial PoST", post.Challenge, hashSize),
			checkLength("commitment of the initial PoST", post.Commitment, hashSize))
	}
	if p.Challenge != nil {
		problems = append(problems, p.Challenge.check())
	}
	if p.Data != nil {
		problems = append(problems, checkLength("commitment of the PoST data", p.Data.Commitment, hashSize))
	}
	for _, registration := range p.Registrations {
		problems = append(problems,
			checkLength("challenge of a registration", registration.Challenge, hashSize),
			checkLengthIfSet("key of a PoET", registration.PoetKey, poetKeySize))
	}
	if p.NIPoST != nil {
		problems = append(problems, checkLength("coinbase", p.NIPoST.Coinbase, addressSize))
		if p.Challenge == nil || len(p.Challenge.PoetRef) == 0 {
			problems = append(problems, errors.New("the NIPoST has no challenge with a PoET proof"))
		}
	}
	if p.Schedule != nil {
		problems = append(problems, p.Schedule.Check())
	}
	if p.Challenge == nil && len(p.Registrations) > 0 {
		problems = append(problems, errors.New("registrations have no challenge"))
	}
	return errors.Join(problems...)
}

func (c *Challenge) check() error {
	problems := []error{
		checkLengthIfSet("previous ATX", c.Previous, hashSize),
		checkLength("positioning ATX", c.Positioning, hashSize),
		checkLengthIfSet("commitment ATX", c.Commitment, hashSize),
		checkLengthIfSet("PoET reference", c.PoetRef, hashSize),
	}
	hasInitialPost := len(c.Commitment) > 0 && c.Nonce != nil && len(c.Indices) > 0 && c.Pow != nil
	hasPreviousATX := len(c.Previous) > 0
	if hasInitialPost == hasPreviousATX {
		problems = append(problems,
			errors.New("the challenge must have either a previous ATX or a complete initial PoST"))
	}
	hasPartialNode := len(c.MemberNodes)%hashSize != 0
	hasMemberIndex := c.MemberIndex != nil
	hasPoetProof := len(c.PoetRef) > 0
	if hasPartialNode || hasMemberIndex != hasPoetProof {
		problems = append(problems, errors.New("the membership in the PoET round is incomplete"))
	}
	return errors.Join(problems...)
}

func checkLength(name string, value Bytes, expected int) error {
	if len(value) != expected {
		return fmt.Errorf("%s has %d bytes, expected %d", name, len(value), expected)
	}
	return nil
}

func checkLengthIfSet(name string, value Bytes, expected int) error {
	if len(value) == 0 {
		return nil
	}
	return checkLength(name, value, expected)
}
