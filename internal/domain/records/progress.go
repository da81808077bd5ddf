package records

import (
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/domain/schedule"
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

// check reports what the tables would reject.
func (p *Progress) check() error {
	var problems []error
	length := func(name string, b Bytes, want int, optional bool) {
		if len(b) != want && (!optional || len(b) > 0) {
			problems = append(problems, fmt.Errorf("%s has %d bytes, expected %d", name, len(b), want))
		}
	}
	if i := p.InitialPost; i != nil {
		length("challenge of the initial PoST", i.Challenge, 32, false)
		length("commitment of the initial PoST", i.Commitment, 32, false)
	}
	if c := p.Challenge; c != nil {
		length("previous ATX", c.Previous, 32, true)
		length("positioning ATX", c.Positioning, 32, false)
		length("commitment ATX", c.Commitment, 32, true)
		length("PoET reference", c.PoetRef, 32, true)
		if initial := len(c.Commitment) > 0 && c.Nonce != nil && len(c.Indices) > 0 &&
			c.Pow != nil; initial == (len(c.Previous) > 0) {
			problems = append(problems,
				errors.New("the challenge must have either a previous ATX or a complete initial PoST"))
		}
		if len(c.MemberNodes)%32 != 0 || (c.MemberIndex != nil) != (len(c.PoetRef) > 0) {
			problems = append(problems, errors.New("the membership in the PoET round is incomplete"))
		}
	}
	if p.Data != nil {
		length("commitment of the PoST data", p.Data.Commitment, 32, false)
	}
	for i := range p.Registrations {
		length("challenge of a registration", p.Registrations[i].Challenge, 32, false)
		length("key of a PoET", p.Registrations[i].PoetKey, 32, true)
	}
	if n := p.NIPoST; n != nil {
		length("coinbase", n.Coinbase, 24, false)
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
