package importer_test

import (
	"encoding/hex"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// old is the data directory of a node with one identity.
type old struct {
	t      testing.TB
	dir    string
	params network.Params
	key    signing.Key
	id     wire.NodeID
}

func newOld(t testing.TB) *old {
	o := &old{t: t, dir: t.TempDir(), params: network.Fastnet(), key: signing.NewKey([32]byte{7})}
	o.params.Genesis.Time = time.Unix(1_700_000_000, 0).UTC()
	o.id = o.key.NodeID()
	historytest.WriteNode(t, o.dir, o.params.Genesis, keyfile.Identity{Name: keyfile.LocalName, Key: o.key})
	return o
}

func (o *old) local(table string, row map[string]any) {
	row["id"] = o.id[:]
	historytest.Insert(o.t, filepath.Join(o.dir, gospacemesh.LocalFile), table, row)
}

func (o *old) state(table string, row map[string]any) {
	historytest.Insert(o.t, filepath.Join(o.dir, gospacemesh.StateFile), table, row)
}

func (o *old) sign(r signing.Request) wire.EdSignature {
	genesis := o.params.Genesis.ID()
	signature, err := o.key.Sign(genesis[:], r)
	require.NoError(o.t, err)
	return signature
}

func (o *old) hash(r signing.Request) wire.Hash32 {
	genesis := o.params.Genesis.ID()
	hash, err := signing.SigningHash(genesis[:], r)
	require.NoError(o.t, err)
	return hash
}

// publish inserts an ATX into state.sql, as the node does before it publishes it.
func (o *old) publish(epoch wire.EpochID, previous ...wire.ATXID) *wire.ActivationTxV1 {
	a := &wire.ActivationTxV1{SmesherID: o.id}
	a.PublishEpoch, a.PrevATXID, a.Coinbase = epoch, wire.ATXID{byte(epoch)}, wire.Address{byte(epoch)}
	if len(previous) > 0 {
		a.PrevATXID = previous[0]
	}
	a.Signature = o.sign(signing.SignATXv1{ATX: a})
	id := a.ID()
	o.state("atxs", map[string]any{
		"id": id[:], "epoch": epoch, "effective_num_units": 2, "nonce": 1, "pubkey": o.id[:],
		"received": int(epoch), "base_tick_height": 0,
		"tick_count": 1, "sequence": 0, "coinbase": a.Coinbase[:], "validity": 0, "weight": 2,
	})
	o.state("atx_blobs", map[string]any{"id": id[:], "atx": codec.MustEncode(a), "version": 0})
	return a
}

func (o *old) read(at time.Duration, older bool) (*importer.Plan, error) {
	return importer.Read(o.t.Context(), importer.Options{
		Dir: o.dir, Network: o.params, Coinbase: wire.Address{99}, PoETs: []string{"http://other.example"},
		Now: o.params.Genesis.Time.Add(at), Older: older,
	})
}

func (o *old) plan(at time.Duration, older bool) *importer.Identity {
	o.t.Helper()
	p, err := o.read(at, older)
	require.NoError(o.t, err)
	require.Len(o.t, p.Identities, 1)
	return p.Identities[0]
}

func b32(b byte) []byte { return append([]byte{b}, make([]byte, 31)...) }

// Each row that a node writes for its next ATX is imported.
func TestRead_ProgressOfEachPhase(t *testing.T) {
	o := newOld(t)
	const now = 4*time.Minute + 35*time.Second // epoch 4
	i := o.plan(now, false)
	require.Nil(t, i.Last)
	require.Equal(t, &records.Progress{}, i.Records.Progress)

	o.local("post", map[string]any{
		"post_nonce": 3, "post_indices": []byte{1, 2}, "post_pow": -4, "num_units": 2,
		"commit_atx": b32(5), "vrf_nonce": int64(math.MinInt64),
	})
	want := &records.Progress{InitialPost: &records.InitialPost{
		Nonce: 3, Indices: []byte{1, 2}, Pow: -4, Challenge: make([]byte, 32), Units: 2,
		Commitment: b32(5), VRFNonce: math.MinInt64,
	}, Data: &records.Data{Commitment: b32(5), Units: 2, Complete: true}}
	require.Equal(t, want, o.plan(now, false).Records.Progress)

	last := o.publish(4)
	previous := last.ID()
	o.local("challenge", map[string]any{"epoch": 5, "sequence": 8, "prev_atx": previous[:], "pos_atx": b32(6)})
	want.Challenge = &records.Challenge{
		PublishEpoch: 5, Sequence: 8, Previous: previous[:], Positioning: b32(6),
	}
	i = o.plan(now, false)
	require.Equal(t, want, i.Records.Progress)
	require.Equal(t, "challenge built", i.Step)
	require.Equal(t, &records.LastATX{ID: previous, PublishEpoch: 4}, i.Records.LastATX)

	o.local("poet_registration", map[string]any{
		"hash": b32(7), "address": "poet.example:80", "round_id": "5", "round_end": 1_700_000_300,
	})
	want.Registrations = []records.Registration{{
		Poet: "http://poet.example:80", Challenge: b32(7), Round: "5", RoundEnd: 1_700_000_300e9,
	}}
	i = o.plan(now, false)
	require.Equal(t, want, i.Records.Progress)
	require.Equal(t, "registered with http://poet.example:80", i.Step)

	require.Equal(t, []string{"PoET http://poet.example:80 in main.poet-servers, at this address or a new one"},
		i.Missing)

	membership := codec.MustEncode(&wire.MerkleProofV1{Nodes: []wire.Hash32{{1}, {2}}, LeafIndex: 9})
	historytest.Exec(t, filepath.Join(o.dir, gospacemesh.LocalFile),
		"UPDATE challenge SET poet_proof_ref = zeroblob(31) || x'08'")
	ref := append(make([]byte, 31), 8)
	put := "UPDATE challenge SET poet_proof_membership = x'" + hex.EncodeToString(membership) + "'"
	historytest.Exec(t, filepath.Join(o.dir, gospacemesh.LocalFile), put)
	require.Equal(t, want, o.plan(now, false).Records.Progress, "a proof that is not in the database is selected again")
	o.state("poets", map[string]any{"ref": ref, "poet": []byte("proof"), "service_id": "s", "round_id": "5"})
	want.Challenge.PoetRef, want.Challenge.MemberIndex, want.PoetProof = ref, new(int64(9)), []byte("proof")
	want.Challenge.MemberNodes = append(b32(1), b32(2)...)
	i = o.plan(now, false)
	require.Equal(t, want, i.Records.Progress)
	require.Equal(t, "PoET proof selected", i.Step)

	o.local("nipost", map[string]any{
		"post_nonce": 4, "post_indices": []byte{3}, "post_pow": 5, "num_units": 2,
		"vrf_nonce": 6, "labels_per_unit": 128,
		"poet_proof_membership": membership, "poet_proof_ref": ref,
	})
	want.NIPoST = &records.NIPoST{
		Nonce: 4, Indices: []byte{3}, Pow: 5, LabelsPerUnit: 128, Units: 2, VRFNonce: 6, Coinbase: last.Coinbase[:],
	}
	i = o.plan(now, false)
	require.Equal(t, want, i.Records.Progress)
	require.Equal(t, "NIPoST stored", i.Step)

	// Published, and not cleared: the same ATX comes out of the rows.
	published := o.publish(5)
	want.NIPoST.Coinbase = published.Coinbase[:]
	i = o.plan(now, false)
	require.Equal(t, want, i.Records.Progress)
	require.Equal(t, "published, to be republished unchanged", i.Step)
	require.Equal(t, published.ID(), i.Records.LastATX.ID)

	require.Nil(t, o.plan(now+2*time.Minute, false).Records.Progress.Challenge, "its epoch has passed")
	require.Nil(t, o.plan(now+time.Minute, true).Records.Progress.Challenge,
		"another ATX may have been published since")
	historytest.Exec(t, filepath.Join(o.dir, gospacemesh.LocalFile), "DELETE FROM nipost")
	require.Nil(t, o.plan(now, false).Records.Progress.Challenge, "the node was clearing its rows")
}

// Recorded signatures are imported with their hashes; slots that may have been signed without
// a record are closed, but no later ones.
func TestRead_Slots(t *testing.T) {
	o := newOld(t)
	a := o.publish(3)
	id := a.ID()
	ballot := &wire.Ballot{SmesherID: o.id}
	ballot.Layer, ballot.AtxID = 17, id
	meta := signing.SignBallot{Meta: wire.BallotMetadata{Layer: 17, MsgHash: ballot.Hash()}}
	ballot.Signature = o.sign(meta)
	ballotID := ballot.ID()
	o.state("ballots", map[string]any{
		"id": ballotID[:], "atx": id[:], "layer": 17, "pubkey": o.id[:], "ballot": codec.MustEncode(ballot),
	})
	word := wire.CertifyMessage{
		CertifyContent: wire.CertifyContent{LayerID: 16, BlockID: wire.BlockID{1}}, SmesherID: o.id,
	}
	word.Signature = o.sign(signing.SignCertify{Content: word.CertifyContent})
	o.state("certificates", map[string]any{
		"layer": 16, "block": make([]byte, 20), "valid": true,
		"cert": codec.MustEncode(&wire.Certificate{
			Signatures: []wire.CertifyMessage{{SmesherID: wire.NodeID{1}}, word},
		}),
	})
	husband := wire.NodeID{5}
	o.state("marriages", map[string]any{
		"id": 1, "pubkey": o.id[:], "marriage_atx": id[:], "marriage_idx": 1, "marriage_target": husband[:],
		"marriage_sig": make([]byte, 64),
	})

	p, err := o.read(4*time.Minute+35*time.Second, false) // layer 18, epoch 4
	require.NoError(t, err)
	require.EqualValues(t, 17, p.Recorded)
	doc := p.Identities[0].Records
	require.ElementsMatch(t, []records.Slot{
		{Kind: "atx", Major: 3, Hash: o.hash(signing.SignATXv1{ATX: a})}, {
			Kind: "ballot", Major: 17, Hash: o.hash(meta),
		},
		{Kind: "certify", Major: 16, Hash: o.hash(signing.SignCertify{Content: word.CertifyContent})},
		{Kind: "marriage", Hash: o.hash(signing.SignMarriage{Publisher: husband})},
	}, doc.Signed)
	through := make(map[string]uint32)
	for _, q := range doc.Closed {
		through[q.Kind] = q.Through
	}
	require.Equal(t, map[string]uint32{
		"proposal": 19, "ballot": 19, "hare": 19, "certify": 19, "beacon_first": 4, "beacon_followup": 4,
	}, through, "its clock may have been ten seconds ahead")

	// An ATX from a checkpoint, without its bytes, closes the epoch.
	historytest.Exec(t, filepath.Join(o.dir, gospacemesh.StateFile), "UPDATE atx_blobs SET atx = NULL")
	doc = o.plan(0, false).Records
	require.Contains(t, doc.Closed, records.Closed{
		Kind: "atx", Through: 3,
	})
	require.Equal(t, id, doc.LastATX.ID)
}

// ATXs of an identity's chain that this node lacks are copied, in the order of validation.
func TestCopyMissing_OnlyUnknownATXs(t *testing.T) {
	o := newOld(t)
	first := o.publish(2, wire.ATXID{}).ID()
	second := o.publish(3, first).ID()
	third := o.publish(4, second).ID()
	p, err := o.read(0, false)
	require.NoError(t, err)
	for _, known := range [][]wire.ATXID{nil, {first}, {first, second, third}} {
		n, err := p.CopyMissing(t.Context(), func(id wire.ATXID) bool { return slices.Contains(known, id) })
		require.NoError(t, err)
		require.Equal(t, 3-len(known), n)
		var copied []wire.ATXID
		for _, a := range p.Identities[0].Records.Chain.ATXs {
			copied = append(copied, a.ID)
		}
		require.Equal(t, []wire.ATXID{first, second, third}[len(known):], append([]wire.ATXID{}, copied...))
	}
	o.publish(5) // neither database has its previous ATX
	p, err = o.read(0, false)
	require.NoError(t, err)
	n, err := p.CopyMissing(t.Context(), func(wire.ATXID) bool { return false })
	require.NoError(t, err)
	require.Zero(t, n)
}

func TestRead_ReturnsErrors(t *testing.T) {
	for text, spoil := range map[string]func(*old){
		"another network": func(o *old) { o.params.Genesis.ExtraData = "other" },
		"every go-spacemesh data directory": func(o *old) {
			require.NoError(o.t, os.Remove(filepath.Join(o.dir, "genesis.json")))
		},
		"local.sql: no such file": func(o *old) {
			require.NoError(o.t, os.Remove(filepath.Join(o.dir, gospacemesh.LocalFile)))
		},
		"state.sql: not a readable SQLite": func(o *old) {
			require.NoError(o.t, os.WriteFile(filepath.Join(o.dir, gospacemesh.StateFile), make([]byte, 5000), 0o600))
		},
		"table challenge has no column pos_atx": func(o *old) {
			historytest.Exec(o.t, filepath.Join(o.dir, gospacemesh.LocalFile),
				"ALTER TABLE challenge RENAME COLUMN pos_atx TO positioning")
		},
		"invalid signature": func(o *old) {
			o.key = signing.NewKey([32]byte{8})
			o.publish(3)
		},
		"post_indices is empty": func(o *old) {
			o.local("post", map[string]any{
				"post_nonce": 3, "post_indices": []byte{}, "post_pow": 4, "num_units": 2,
				"commit_atx": b32(5), "vrf_nonce": 1,
			})
		},
		"too big": func(o *old) {
			o.local("post", map[string]any{
				"post_nonce": 3, "post_indices": make([]byte, 17<<20), "post_pow": 4, "num_units": 2,
				"commit_atx": b32(5), "vrf_nonce": 1,
			})
		},
		"they were already imported": func(o *old) {
			for _, i := range []*importer.Identity{o.plan(0, false)} {
				require.NoError(o.t, i.RenameKey())
			}
		},
	} {
		o := newOld(t)
		spoil(o)
		_, err := o.read(0, false)
		require.ErrorContains(t, err, text)
	}
}

// Tables and columns that are unknown here are ignored, with a note.
func TestRead_OtherSchemas(t *testing.T) {
	o := newOld(t)
	local := filepath.Join(o.dir, gospacemesh.LocalFile)
	historytest.Exec(t, local, "CREATE TABLE of_the_next_release (a); ALTER TABLE post DROP COLUMN challenge; "+
		"ALTER TABLE post ADD COLUMN more; DROP TABLE poet_certificates; PRAGMA user_version = 12")
	o.local("post", map[string]any{
		"post_nonce": 3, "post_indices": []byte{1}, "post_pow": 4, "num_units": 2, "commit_atx": b32(5), "vrf_nonce": 1,
	})
	historytest.Exec(t, local, "PRAGMA journal_mode = WAL")
	p, err := o.read(0, false)
	require.NoError(t, err)
	require.Equal(t, []string{
		"local.sql: " + rowfile.LogHint,
		"local.sql has unknown tables, which are not imported: of_the_next_release",
		"local.sql has schema version 12, but the latest known version is 9: check that nothing is missing below",
	}, p.Notes)
	require.NotNil(t, p.Identities[0].Records.Progress.InitialPost)
}

func TestRead_FindsProcessWithOpenDatabase(t *testing.T) {
	o := newOld(t)
	p, err := o.read(0, false)
	require.NoError(t, err)
	require.Empty(t, p.Running)
	f, err := os.Open(filepath.Join(o.dir, gospacemesh.StateFile))
	require.NoError(t, err)
	defer f.Close()
	holder := exec.CommandContext(t.Context(), "cat")
	holder.ExtraFiles = []*os.File{f}
	in, err := holder.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, holder.Start())
	p, err = o.read(0, false)
	require.NoError(t, err)
	require.Len(t, p.Running, 1)
	require.Contains(t, p.Running[0], "has the databases open")
	require.NoError(t, in.Close())
	require.NoError(t, holder.Wait())
}

// FuzzRead writes any value to any column of local.sql. Read returns an error, or records that
// this node's tables accept.
func FuzzRead(f *testing.F) {
	o := newOld(f)
	previous, membership := o.publish(4).ID(), codec.MustEncode(&wire.MerkleProofV1{LeafIndex: 9})
	proof := map[string]any{
		"post_nonce": 4, "post_indices": []byte{3}, "post_pow": 5, "num_units": 2,
		"vrf_nonce": 6, "labels_per_unit": 128,
		"poet_proof_membership": membership, "poet_proof_ref": b32(8),
	}
	o.local("nipost", proof)
	o.local("challenge", map[string]any{
		"epoch": 5, "sequence": 8, "prev_atx": previous[:], "pos_atx": b32(6),
		"poet_proof_ref": b32(8), "poet_proof_membership": membership,
	})
	o.local("poet_registration", map[string]any{"hash": b32(7), "address": "poet", "round_id": "5", "round_end": 1})
	columns := []string{
		"nipost.post_nonce", "nipost.post_indices", "nipost.vrf_nonce",
		"nipost.poet_proof_membership", "nipost.poet_proof_ref",
		"challenge.epoch", "challenge.prev_atx", "challenge.pos_atx",
		"challenge.poet_proof_ref", "challenge.poet_proof_membership",
		"poet_registration.hash", "poet_registration.address", "poet_registration.round_end",
	}
	path := filepath.Join(o.dir, gospacemesh.LocalFile)
	whole, err := os.ReadFile(path)
	require.NoError(f, err)
	for i := range columns {
		f.Add(uint8(i), uint8(0), int64(-1), []byte("text"))
		f.Add(uint8(i), uint8(1), int64(0), b32(9))
		f.Add(uint8(i), uint8(2), int64(0), []byte("http://%zz"))
	}
	f.Fuzz(func(t *testing.T, column, kind uint8, number int64, content []byte) {
		require.NoError(t, os.WriteFile(path, whole, 0o600))
		table, name, _ := strings.Cut(columns[int(column)%len(columns)], ".")
		historytest.Put(t, path, table, name, [...]any{number, content, string(content)}[int(kind)%3])
		at := *o
		at.t = t
		p, err := at.read(4*time.Minute, false)
		if err != nil {
			require.ErrorContains(t, err, "identity local.key: ")
			return
		}
		require.NoError(t, p.Identities[0].Records.Check(&o.params))
	})
}

func TestRead_OlderCopyNamesTheClock(t *testing.T) {
	p, err := newOld(t).read(1000*time.Hour, true)
	require.NoError(t, err)
	require.Contains(t, strings.Join(p.Notes, "\n"), "2023-12-26 14:13:20 UTC")
}
