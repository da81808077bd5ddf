package byzantine

import (
	"crypto/sha256"
	"errors"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/poettest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/peerhost"
)

// The floods need no identity. Each is larger than what a node may keep of it.
const (
	accusations  = 1500
	paddedRounds = 450
	// allowedBytes is how much a node may store of the two floods, which have 78 MB of PoET proofs.
	allowedBytes = 64 << 20
)

// flood is what the adversary has sent without an identity.
type flood struct {
	accused, rounds []wire.Hash32
}

// flood sends both floods to the founder, side by side.
func (a *adversary) flood(during time.Duration) (sent flood) {
	var accusing sync.WaitGroup
	accuser := a.newPeer()
	a.join(accuser)
	accusing.Go(func() { sent.accused = a.accuseNewKeys(accuser, during) })
	sent.rounds = a.offerRounds(during)
	accusing.Wait()
	return sent
}

// accuseNewKeys sends proofs of malfeasance against keys that have no ATX.
func (a *adversary) accuseNewKeys(p *peerhost.Scripted, during time.Duration) (accused []wire.Hash32) {
	ticks := time.Tick(during / accusations)
	for range accusations {
		<-ticks
		k := a.newKey()
		accused = append(accused, wire.Hash32(k.id))
		p.Publish(a.peers[0].ID, peer.TopicMalfeasance, codec.MustEncode(k.selfAccusation()))
	}
	return accused
}

// offerRounds has short PoET proofs of the largest size fetched, for ATXs that never become valid. A node bans a peer
// that withholds the previous ATXs of three, so each new peer sends two.
func (a *adversary) offerRounds(during time.Duration) (rounds []wire.Hash32) {
	const roundsPerPeer = 2
	const stay = 3 * time.Second // for the node's requests
	member := poet.Node{1}
	work, err := poettest.Prove(member, poet.SecurityParam)
	require.NoError(a.t, err)
	founder := a.peers[0]
	ticks := time.Tick(during / (paddedRounds / roundsPerPeer))
	for len(rounds) < paddedRounds {
		<-ticks
		p := a.newPeer()
		require.NoError(a.t, p.Join(a.t.Context(), founder))
		time.AfterFunc(stay, func() { _ = p.Close() })
		for range roundsPerPeer {
			k := a.newKey()
			ref := k.serveRound(a.padded(work, member), member)
			rounds = append(rounds, ref)
			p.Publish(founder.ID, peer.TopicATX, codec.MustEncode(k.atxWithoutPast(ref)))
		}
	}
	return rounds
}

// selfAccusation proves that the key has signed an ATX with an invalid PoST proof.
func (k key) selfAccusation() *wire.MalfeasanceGossip {
	atx := wire.ActivationTxV1{SmesherID: k.id}
	atx.CommitmentATXID = new(k.params.Genesis.GoldenATX())
	atx.NIPost = &wire.NIPostV1{
		Post: &wire.PostV1{Indices: make([]byte, wire.MaxPostIndices)}, PostMetadata: new(wire.PostMetadataV1),
	}
	atx.Signature = k.sign(signing.ATX, atx.SignedBytes())
	return &wire.MalfeasanceGossip{MalfeasanceProof: wire.MalfeasanceProof{
		Type: wire.InvalidPostIndex, Data: &wire.InvalidPostIndexProof{Atx: atx},
	}}
}

// padded returns another valid proof of the same work, with as many nodes as a proof may have.
func (a *adversary) padded(work wire.PoetProof, statement poet.Node) wire.PoetProof {
	work.ProofNodes = slices.Clone(work.ProofNodes)
	for node := a.random(); len(work.ProofNodes) < wire.MaxPoetProofNodes; {
		root := sha256.Sum256(slices.Concat(statement[:], work.Root, node[:]))
		work.Root = root[:]
		work.ProofNodes = append(work.ProofNodes, slices.Clone(node[:]))
		node = sha256.Sum256(root[:]) // so that Postgres cannot compress the proof
	}
	return work
}

// atxWithoutPast names a PoET proof, and a previous ATX that does not exist.
func (k key) atxWithoutPast(ref wire.Hash32) *wire.ActivationTxV1 {
	atx := &wire.ActivationTxV1{SmesherID: k.id}
	atx.PublishEpoch = 1
	atx.Sequence = 1
	atx.NumUnits = 1
	atx.PrevATXID = wire.ATXID(k.random())
	atx.PositioningATXID = k.params.Genesis.GoldenATX()
	atx.NIPost = &wire.NIPostV1{Post: new(wire.PostV1), PostMetadata: &wire.PostMetadataV1{Challenge: ref[:]}}
	atx.Signature = k.sign(signing.ATX, atx.SignedBytes())
	return atx
}

// stored returns the number and the size of those objects that the founder serves at one moment. Reading them takes
// seconds, in which a node that still works off the flood replaces old objects with new ones. What it serves in two
// passes, it has had all at once between them.
func (a *adversary) stored(hint wire.Hint, hashes []wire.Hash32) (count, bytes int) {
	p := a.newPeer()
	a.join(p)
	seen := a.served(p, hint, hashes)
	found := a.served(p, hint, slices.Collect(maps.Keys(seen)))
	a.t.Logf("the founder has served %d objects of the kind %s, and then %d of those", len(seen), hint, len(found))
	for _, raw := range found {
		bytes += len(raw)
	}
	return len(found), bytes
}

// served returns those objects that the founder serves. A node reads a large object in pieces, and cuts the response
// off if it evicts that object meanwhile. So each object has its own request, and one that was cut off must be gone.
func (a *adversary) served(p *peerhost.Scripted, hint wire.Hint, hashes []wire.Hash32) map[wire.Hash32][]byte {
	founder := a.peers[0].ID
	all := make(map[wire.Hash32][]byte)
	for _, hash := range hashes {
		found, err := p.Fetch(founder, hint, hash)
		if errors.Is(err, io.ErrUnexpectedEOF) {
			a.t.Logf("the founder has cut off the object %x", hash[:])
			found, err = p.Fetch(founder, hint, hash)
			require.Empty(a.t, slices.Collect(maps.Keys(found)), "it still has that object")
		}
		require.NoError(a.t, err)
		maps.Copy(all, found)
	}
	return all
}
