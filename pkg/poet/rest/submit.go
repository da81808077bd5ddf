package rest

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/smeshery/smeshery/pkg/poet"
	pb "github.com/smeshery/smeshery/pkg/poet/rest/restpb"
)

// SubmitRequest is a request to register a challenge (spec 03 §8.1).
type SubmitRequest struct {
	Nonce uint64
	// Pow are the parameters that Nonce solves.
	Pow       poet.PowParams
	Prefix    []byte
	Challenge []byte
	Pubkey    []byte
	Signature []byte
	// Deadline is the latest acceptable end of the round; nil means any.
	Deadline *time.Time
	// Certificate, if present, replaces the proof of work.
	Certificate *poet.SignedCertificate
	// Hint is the beginning of the certifier's key; empty means the default key.
	Hint []byte
}

// ParseSubmit reads the JSON of a request; an empty body is an empty request. It fails if a field
// has an invalid value.
func ParseSubmit(body []byte) (SubmitRequest, error) {
	var m pb.SubmitRequest
	err := decode(body, &m)
	r := SubmitRequest{
		Nonce: m.Nonce, Prefix: m.Prefix, Challenge: m.Challenge,
		Pubkey: m.Pubkey, Signature: m.Signature, Hint: m.CertificatePubkeyHint,
		Pow: poet.PowParams{Difficulty: m.PowParams.GetDifficulty(), Challenge: m.PowParams.GetChallenge()},
	}
	if m.Deadline != nil {
		r.Deadline = new(m.Deadline.AsTime())
	}
	if c := m.Certificate; c != nil {
		r.Certificate = &poet.SignedCertificate{Data: c.Data, Signature: c.Signature}
	}
	return r, err
}

// Body returns the JSON of the request without unset fields (spec 03 §14.1).
func (r *SubmitRequest) Body() []byte {
	m := &pb.SubmitRequest{
		Nonce: r.Nonce, Prefix: r.Prefix, Challenge: r.Challenge,
		Pubkey: r.Pubkey, Signature: r.Signature, CertificatePubkeyHint: r.Hint,
	}
	if r.Pow.Difficulty > 0 || len(r.Pow.Challenge) > 0 {
		m.PowParams = &pb.PowParams{Difficulty: r.Pow.Difficulty, Challenge: r.Pow.Challenge}
	}
	if r.Deadline != nil {
		m.Deadline = timestamppb.New(*r.Deadline)
	}
	if c := r.Certificate; c != nil {
		m.Certificate = &pb.Certificate{Data: c.Data, Signature: c.Signature}
	}
	return encode(asRequest, m)
}
