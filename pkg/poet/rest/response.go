package rest

import (
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/smeshery/smeshery/pkg/poet"
	pb "github.com/smeshery/smeshery/pkg/poet/rest/restpb"
	"github.com/smeshery/smeshery/pkg/wire"
)

// CertifierInfo is the certifier of a PoET; an empty URL means that there is none.
type CertifierInfo struct {
	URL    string
	Pubkey []byte
}

// Info is a server's configuration (spec 03 §12.4).
type Info struct {
	ServicePubkey []byte
	PhaseShift    time.Duration
	CycleGap      time.Duration
	// Certifier may be nil.
	Certifier *CertifierInfo
}

// Body returns the response body of GET /v1/info.
func (i *Info) Body() []byte {
	m := &pb.InfoResponse{
		ServicePubkey: i.ServicePubkey, PhaseShift: durationpb.New(i.PhaseShift), CycleGap: durationpb.New(i.CycleGap),
	}
	if c := i.Certifier; c != nil {
		m.Certifier = &pb.Certifier{Url: strings.ToValidUTF8(c.URL, "?"), Pubkey: c.Pubkey}
	}
	return encode(asResponse, m)
}

// ParseInfo reads the response of GET /v1/info.
func ParseInfo(body []byte) (Info, error) {
	var m pb.InfoResponse
	err := decode(body, &m)
	i := Info{ServicePubkey: m.ServicePubkey, PhaseShift: m.PhaseShift.AsDuration(), CycleGap: m.CycleGap.AsDuration()}
	if c := m.Certifier; c != nil {
		i.Certifier = &CertifierInfo{URL: c.Url, Pubkey: c.Pubkey}
	}
	return i, err
}

// PowParamsBody returns the response body of GET /v1/pow_params.
func PowParamsBody(params poet.PowParams) []byte {
	pow := &pb.PowParams{Difficulty: params.Difficulty, Challenge: params.Challenge}
	return encode(asResponse, &pb.PowParamsResponse{PowParams: pow})
}

// ParsePowParams reads the response of GET /v1/pow_params.
func ParsePowParams(body []byte) (poet.PowParams, error) {
	var m pb.PowParamsResponse
	err := decode(body, &m)
	return poet.PowParams{Difficulty: m.PowParams.GetDifficulty(), Challenge: m.PowParams.GetChallenge()}, err
}

// Registered is the response of POST /v1/submit.
type Registered struct {
	RoundID string
	// Remaining is the time until the round ends.
	Remaining time.Duration
}

// Body returns the response body.
func (r *Registered) Body() []byte {
	return encode(asResponse, &pb.SubmitResponse{RoundId: r.RoundID, RoundEnd: durationpb.New(r.Remaining)})
}

// ParseRegistered reads the response of POST /v1/submit.
func ParseRegistered(body []byte) (Registered, error) {
	var m pb.SubmitResponse
	err := decode(body, &m)
	return Registered{RoundID: m.RoundId, Remaining: m.RoundEnd.AsDuration()}, err
}

// Proof is a finished round as it is published.
type Proof struct {
	Proof   wire.PoetProof
	Members [][]byte
	Pubkey  []byte
}

// Body returns the response body of GET /v1/proofs/{round}.
func (p *Proof) Body() []byte {
	merkle := &pb.MerkleProof{Root: p.Proof.Root, ProvenLeaves: p.Proof.ProvenLeaves, ProofNodes: p.Proof.ProofNodes}
	round := &pb.PoetProof{Proof: merkle, Members: p.Members, Leaves: p.Proof.LeafCount}
	return encode(asResponse, &pb.ProofResponse{Proof: round, Pubkey: p.Pubkey})
}

// ParseProof reads a small response of GET /v1/proofs/{round}.
func ParseProof(body []byte) (Proof, error) {
	var m pb.ProofResponse
	err := decode(body, &m)
	p := Proof{Members: m.Proof.GetMembers(), Pubkey: m.Pubkey}
	merkle := m.Proof.GetProof()
	p.Proof.Root = merkle.GetRoot()
	p.Proof.LeafCount = m.Proof.GetLeaves()
	p.Proof.ProvenLeaves = merkle.GetProvenLeaves()
	p.Proof.ProofNodes = merkle.GetProofNodes()
	return p, err
}
