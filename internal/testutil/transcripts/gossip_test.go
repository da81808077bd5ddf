package transcripts

import (
	"encoding/hex"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/malfeasance"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// net checks the messages of a network, as far as that needs none of its state.
type net struct {
	*testing.T
	verifier signing.Verifier
}

func net1(t *testing.T) net {
	id := network.Genesis{Time: time.Date(2026, 12, 25, 22, 10, 23, 0, time.UTC), ExtraData: "interop"}.ID()
	return net{t, signing.NewVerifier(id[:])}
}

// net2 has the id with which the golden ATX in its first ATXs begins.
func net2(t *testing.T) net {
	return net{t, signing.NewVerifier(fromHex(t, "f1d84e34c5e166d5e2bb1e39a59d75e3276f80c5"))}
}

func fromHex(t *testing.T, text string) []byte {
	raw, err := hex.DecodeString(text)
	require.NoError(t, err)
	return raw
}

func (n net) signed(d signing.Domain, by wire.NodeID, m interface{ SignedBytes() []byte }, sig wire.EdSignature) {
	n.Helper()
	require.True(n, n.verifier.Verify(d, by, m.SignedBytes(), sig), "signature of %T", m)
}

// Each message is decoded, encoded with the same bytes, and has a valid signature.
func TestGossip_OfGoSpacemesh(t *testing.T) {
	for name, network := range map[string]func(*testing.T) net{"net1-gossip": net1, "net2-gossip": net2} {
		all := vectors.Transcript[struct {
			Topic string
			Data  vectors.Hex
		}](t, name)
		require.NotEmpty(t, all)
		for _, m := range all {
			t.Run(name+" "+m.Topic, func(t *testing.T) { network(t).check(m.Topic, m.Data) })
		}
	}
}

func (n net) check(topic string, raw []byte) {
	switch topic {
	case peer.TopicATX:
		n.atx(raw)
	case peer.TopicProposal:
		p := decode[wire.Proposal](n.T, raw)
		n.signed(signing.Proposal, p.SmesherID, p, p.Signature)
		n.signed(signing.Ballot, p.SmesherID, &p.Ballot, p.Ballot.Signature)
	case peer.TopicTransaction:
		n.transaction(raw)
	case peer.TopicCertify:
		m := decode[wire.CertifyMessage](n.T, raw)
		n.signed(signing.Hare, m.SmesherID, m, m.Signature)
	case peer.TopicMalfeasance:
		n.proven(&decode[wire.MalfeasanceGossip](n.T, raw).MalfeasanceProof)
	case peer.TopicWeakCoin: // this VRF and the next depend on the identity's ATX
		decode[wire.WeakCoinMessage](n.T, raw)
	case peer.TopicBeaconProposal:
		decode[wire.BeaconProposalMessage](n.T, raw)
	case peer.TopicBeaconFirstVote:
		m := decode[wire.FirstVotingMessage](n.T, raw)
		n.signed(signing.BeaconFirst, m.SmesherID, m, m.Signature)
	case peer.TopicBeaconVote:
		m := decode[wire.FollowingVotingMessage](n.T, raw)
		n.signed(signing.BeaconFollowup, m.SmesherID, m, m.Signature)
	default:
		// The signature of a compact message covers its full list: see TestHare4_FullExchange.
		if m := n.hare(raw, topic == "/h/4.0"); len(m.Body.Value.CompactProposals) == 0 {
			n.signed(signing.Hare, m.Sender, m, m.Signature)
		}
	}
}

func (n net) atx(raw []byte) {
	if v1 := new(wire.ActivationTxV1); codec.Decode(raw, v1) == nil {
		n.signed(signing.ATX, v1.SmesherID, decode[wire.ActivationTxV1](n.T, raw), v1.Signature)
		return
	}
	v2 := decode[wire.ActivationTxV2](n.T, raw)
	n.signed(signing.ATX, v2.SmesherID, v2, v2.Signature)
}

func (n net) hare(raw []byte, hare4 bool) *wire.HareMessage {
	m, err := wire.DecodeHare(raw, hare4)
	require.NoError(n, err)
	require.Equal(n, raw, codec.MustEncode(m))
	return m
}

// wallets has only wallets, whose keys are unknown, or no account at all.
type wallets struct{ spawned bool }

func (w wallets) Account(a wire.Address) (wire.Account, error) {
	if !w.spawned {
		return wire.Account{Address: a}, nil
	}
	return wire.Account{Address: a, TemplateAddress: new(vm.Wallet.Address()), State: make([]byte, 32)}, nil
}

// transaction verifies a spawn, which has its key, and parses a spend.
func (n net) transaction(raw []byte) {
	machine, tx := vm.New(vm.Params{}, n.verifier), new(vm.Transaction)
	if machine.Parse(tx, raw, wallets{}) == nil {
		require.True(n, machine.Verify(tx))
		return
	}
	require.NoError(n, machine.Parse(tx, raw, wallets{spawned: true}))
}

// guilty knows each identity, and finds each label invalid.
type guilty struct{ malfeasance.Reader }

func (guilty) HasATX(wire.NodeID) (bool, error)                              { return true, nil }
func (guilty) Commitment(wire.NodeID) (wire.ATXID, bool, error)              { return wire.ATXID{}, true, nil }
func (guilty) IndexValid(post.Statement, *wire.PostV1, uint32) (bool, error) { return false, nil }

func (n net) proven(p *wire.MalfeasanceProof) wire.NodeID {
	id, err := (&malfeasance.Validator{Verifier: n.verifier, Reader: guilty{}, Posts: guilty{}}).Validate(p)
	require.NoError(n, err)
	return id
}

func TestMalfeasance_ProofsOfGoSpacemesh(t *testing.T) {
	all := vectors.Transcript[struct {
		Node  vectors.Hex `json:"node_id"`
		Proof vectors.Hex
	}](t, "malfeasance-proofs")
	require.Len(t, all, 5)
	for _, row := range all {
		require.Equal(t, wire.NodeID(row.Node), net1(t).proven(decode[wire.MalfeasanceProof](t, row.Proof)))
	}
}

// Nodes request and serve a full list by the hash of the compact message, whose signature is valid with the list.
func TestHare4_FullExchange(t *testing.T) {
	text, err := os.ReadFile("../../../testdata/go-spacemesh/transcripts/hare4-full-exchange.txt")
	require.NoError(t, err)
	n, lists, requests := net2(t), 0, 0
	var compact *wire.HareMessage
	for line := range strings.Lines(string(text)) {
		switch f := strings.Fields(line); {
		case f[0] == "gossip" || f[0] == "garbled":
			compact = n.hare(fromHex(t, f[1]), true)
		case f[0] == "asked":
			request := codec.MustEncode(&wire.CompactIdRequest{MsgId: compact.Body.Hash()})
			framed, err := peer.AppendRequest(nil, request, peer.MaxRequest)
			require.NoError(t, err)
			require.Equal(t, fromHex(t, f[1]), framed)
			requests++
		case len(f) == 6: // ADDRESS req ID resp LIST ERROR; an unknown id gets no byte
			require.Equal(t, wire.Hash32(fromHex(t, f[2])), compact.Body.Hash())
			full := *compact
			full.Body.Value.CompactProposals = nil
			full.Body.Value.Proposals, err = hare.DecodeResponse(fromHex(t, f[4]))
			require.NoError(t, err)
			n.signed(signing.Hare, full.Sender, &full, full.Signature)
			lists++
		}
	}
	require.Equal(t, []int{6, 6}, []int{lists, requests})
}
