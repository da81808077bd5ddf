package activation

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

func TestSign_InternalErrorFailsTheRequest(t *testing.T) {
	dir, keys := identities(t, 1)
	w := start(t, network.Fastnet(), func(s *setup) { s.config.Identities = dir })
	holds(t, w, 1)
	w.reachLayer(1)
	request := contract.SignRequest{Items: []contract.SignItem{{
		NodeID: keys[0].NodeID(), Domain: uint8(signing.Ballot),
		Body: codec.MustEncode(&wire.BallotMetadata{Layer: 1}),
	}}}
	storetest.Full("activation.signing_records").During(t, storetest.Open(t, w.url, ""), func() {
		_, err := bus.Request(t.Context(), w.consensus, contract.Sign(w.cfg.Replica), request)
		require.ErrorIs(t, err, bus.Internal)
	})
	reply, err := bus.Request(t.Context(), w.consensus, contract.Sign(w.cfg.Replica), request)
	require.NoError(t, err)
	require.Equal(t, contract.Signed, reply.Results[0].Outcome)
}

// A proof is stored together with the retirement of its identity, because a repeat of a stored proof retires none.
func TestMalfeasance_StoresNothingWhileATableFails(t *testing.T) {
	dir, keys := identities(t, 1)
	w := start(t, network.Fastnet(), func(s *setup) { s.config.Identities = dir })
	id, genesis, admin := keys[0].NodeID(), w.cfg.Network.Genesis.ID(), storetest.Open(t, w.url, "")
	w.addATX(t, wire.ATXID{1}, id)
	body := codec.MustEncode(&wire.MalfeasanceGossip{MalfeasanceProof: *doubleBallot(t, genesis[:], keys[0])})
	for _, fault := range []storetest.Fault{
		storetest.Missing("activation.locks"), storetest.Full("activation.malicious"),
		storetest.Full("activation.signing_records"),
	} {
		fault.During(t, admin, func() {
			_, err := bus.Request(t.Context(), w.gossip, contract.GossipIn(contract.TopicMalfeasance),
				contract.PeerMessage{Body: body})
			require.ErrorIs(t, err, bus.Internal, fault)
		})
	}
	require.Equal(t, signing.Guarded, w.reason(t, id))
	require.Equal(t, validation.Accept, w.offer(t, contract.TopicMalfeasance, "peer", body).Action)
	require.Equal(t, signing.Malicious, w.reason(t, id))

	_, err := bus.Request(t.Context(), connect(t, w.server, contract.APIService), contract.ImportKey(w.cfg.Replica),
		contract.ImportKeyRequest{NamedIdentity: contract.NamedIdentity{Node: id, Name: "a.key"}})
	require.ErrorContains(t, err, "proven malicious")
}

func TestKeyImport_StoresNoKeyWithoutItsRecords(t *testing.T) {
	o := newOwner(t, t.TempDir(), newDatabase(t))
	admin, file := storetest.Open(t, o.url, ""), filepath.Join(o.cfg.Identities, o.name)
	transfer := func(chain records.Chain) *contract.KeyTransfer {
		doc := records.New(&o.cfg.Network, o.key.NodeID(), o.clock.Now())
		doc.LastATX, doc.Chain = &records.LastATX{ID: wire.ATXID{1}, PublishEpoch: 1}, &chain
		doc.Progress = &records.Progress{Data: &records.Data{Commitment: make([]byte, 32), Units: 2}}
		raw, err := doc.Encode()
		require.NoError(t, err)
		return o.transfer(raw, false)
	}
	fails := func(h *contract.KeyTransfer, why any) {
		_, err := o.importKey(h)
		require.Error(t, err, why)
		require.NoFileExists(t, file, why)
		require.False(t, o.keyring.HasKey(o.key.NodeID()), why)
	}
	fails(o.transfer([]byte("{"), false), "incomplete document")
	fails(transfer(records.Chain{PoetProofs: []records.PoetProof{{Ref: make([]byte, 32)}}}), "invalid PoET proof")
	valid := transfer(records.Chain{})
	for _, fault := range []storetest.Fault{
		storetest.Missing("activation.signing_records"), storetest.Full("activation.initializations"),
		storetest.Missing("activation.preserved"), storetest.Full("activation.awaited_atxs"),
	} {
		fault.During(t, admin, func() { fails(valid, fault) })
	}
	require.True(t, o.imported(valid), "the ticket is still valid")
	require.FileExists(t, file)
}

// The other node would build its next ATX on an older one.
func TestRetire_ReturnsNoRecordsWithoutTheProgress(t *testing.T) {
	o := newOwner(t, t.TempDir(), newDatabase(t))
	require.True(t, o.imported(o.transfer(nil, true)))
	storetest.Missing("activation.challenges").During(t, storetest.Open(t, o.url, ""), func() {
		_, err := o.retire()
		require.ErrorIs(t, err, bus.Internal)
	})
	backup := journal.ProgressFile(o.cfg.Identities, o.key.NodeID())
	require.NoError(t, os.Mkdir(backup, 0o700))
	_, err := o.retire()
	require.ErrorIs(t, err, bus.Internal)
	require.NoError(t, os.Remove(backup))
	retired, err := o.retire()
	require.NoError(t, err)
	require.NotEmpty(t, retired.Records)
}

func TestDeleteData_RefusalCreatesNoTask(t *testing.T) {
	dir, keys := identities(t, 1)
	w := start(t, network.Fastnet(), func(s *setup) {
		s.config.Identities, s.config.Coinbase = dir, wire.Address{1}
		s.config.InitKeys = keyfile.Patterns{keyfile.LocalName}
	})
	remove := func(id wire.NodeID, smeshing *bool) error {
		_, err := bus.Request(t.Context(), w.supervisor, contract.Smeshing(w.cfg.Replica),
			contract.SmeshingRequest{Smeshing: smeshing, Delete: &id})
		return err
	}
	id := keys[0].NodeID()
	require.ErrorContains(t, remove(id, nil), "stop smeshing before deleting")
	require.ErrorContains(t, remove(wire.NodeID{1}, new(false)), "has no key on this node")
	storetest.Missing("activation.post_data").During(t, storetest.Open(t, w.url, ""), func() {
		require.ErrorContains(t, remove(id, nil), "delete PoST data")
	})
	var deletions int
	require.NoError(t, w.db.QueryRow(t.Context(), "SELECT count(*) FROM tasks WHERE kind = $1",
		contract.PostDelete).Scan(&deletions))
	require.Zero(t, deletions)
	require.NoError(t, remove(id, nil))
}

func TestAddIdentity_FailureLeavesNoKeyFile(t *testing.T) {
	dir, _ := identities(t, 1)
	w := start(t, network.Fastnet(), func(s *setup) { s.config.Identities = dir })
	fails := func(create bool, why string) {
		_, err := bus.Request(t.Context(), w.supervisor, contract.AddIdentities(w.cfg.Replica),
			contract.AddIdentitiesRequest{Names: []string{"new.key"}, Create: create})
		require.ErrorContains(t, err, why)
		require.NoFileExists(t, filepath.Join(dir, "new.key"))
	}
	fails(false, "not found")
	storetest.Full("activation.signing_records").During(t, storetest.Open(t, w.url, ""), func() {
		fails(true, "signing records")
	})
	require.NoError(t, os.WriteFile(filepath.Join(dir, "damaged.key"), nil, 0o600))
	fails(true, "damaged.key is empty")
}

type brokenPow struct{}

func (brokenPow) Hash([]byte) ([32]byte, error) { return [32]byte{}, errors.New("out of memory") }

// withBrokenPow returns a node that has the dependencies of a valid ATX, and cannot verify its proofs of work.
func withBrokenPow(t *testing.T) (*world, recordedATX) {
	name := vectors.Recordings(t)[0]
	a, poets := first(t, name)
	w := start(t, paramsOf(t, name), func(s *setup) { s.deps.Pow = brokenPow{} })
	w.clock.Set(time.Unix(0, a.Received))
	for _, p := range poets {
		w.sync(t, wire.HintPoet, p.Ref.Array32(), p.Blob)
	}
	return w, a
}

func TestGossip_FailedVerificationIsNoResult(t *testing.T) {
	needs.Time(t)
	w, a := withBrokenPow(t)
	_, err := bus.Request(t.Context(), w.gossip, contract.GossipIn(contract.TopicATX),
		contract.PeerMessage{Body: a.Blob})
	require.ErrorIs(t, err, bus.Internal)
}
