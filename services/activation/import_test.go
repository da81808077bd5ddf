package activation

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// owner hands one key to a node.
type owner struct {
	*world
	t    *testing.T
	conn *bus.Conn
	key  signing.Key
	name string
	// database is for a later start.
	database database
}

// newOwner starts a node in layer 0.
func newOwner(t *testing.T, dir string, d database, changes ...func(*setup)) *owner {
	params := network.Fastnet()
	params.Genesis.Time = time.Unix(1_700_000_000, 0)
	secret := filepath.Join(t.TempDir(), "secret")
	require.NoError(t, os.WriteFile(secret, []byte("the secret of activation and operator"), 0o600))
	w := start(t, params, func(s *setup) {
		s.config.TransferSecret = keyfile.TransferSecret(secret)
		s.config.Identities = filepath.Join(dir, keyfile.Dir)
		s.use(d)
		for _, change := range changes {
			change(s)
		}
	})
	return &owner{w, t, connect(t, w.server, contract.APIService), signing.NewKey([32]byte{7}), "a.key", d}
}

func (o *owner) id() contract.NamedIdentity {
	return contract.NamedIdentity{Node: o.key.NodeID(), Name: o.name}
}

func (o *owner) importKey(h *contract.KeyTransfer) (contract.ImportKeyReply, error) {
	return bus.Request(o.t.Context(), o.conn, contract.ImportKey(o.cfg.Replica), contract.ImportKeyRequest{
		NamedIdentity: o.id(), Options: contract.IdentityOptions{Placement: "data"}, KeyTransfer: h,
	})
}

// transfer returns a valid one.
func (o *owner) transfer(records []byte, generated bool) *contract.KeyTransfer {
	reply, err := o.importKey(nil)
	require.NoError(o.t, err)
	require.False(o.t, reply.Imported)
	return o.seal(keyfile.Statement{Ticket: reply.Ticket, Records: records, Generated: generated})
}

func (o *owner) seal(s keyfile.Statement) *contract.KeyTransfer {
	sealed, err := o.cfg.TransferSecret.Seal(o.key, s)
	require.NoError(o.t, err)
	return &contract.KeyTransfer{Ticket: s.Ticket, Key: sealed, Records: s.Records, Generated: s.Generated}
}

func (o *owner) imported(h *contract.KeyTransfer) bool {
	reply, err := o.importKey(h)
	require.NoError(o.t, err)
	return reply.Imported
}

func (o *owner) accepts(ticket string) bool {
	return o.imported(o.seal(keyfile.Statement{Ticket: ticket, Generated: true}))
}

func (o *owner) retire() (contract.RetireReply, error) {
	return bus.Request(o.t.Context(), o.conn, contract.RetireIdentity(o.cfg.Replica), o.id())
}

// signs waits until the identity is held, and requests the signature of a ballot.
func (o *owner) signs(layer wire.LayerID) (signed bool) {
	o.reachLayer(layer)
	item := contract.SignItem{
		NodeID: o.key.NodeID(),
		Domain: uint8(signing.Ballot), Body: codec.MustEncode(&wire.BallotMetadata{Layer: layer}),
	}
	o.database.clock.ElapseUntil(o.t, renewal, func() bool {
		r, err := bus.Request(o.t.Context(), o.consensus, contract.Sign(o.cfg.Replica),
			contract.SignRequest{Items: []contract.SignItem{item}})
		signed = err == nil && r.Results[0].Outcome == contract.Signed
		return signed || err == nil && r.Results[0].Outcome == contract.SignRefused
	})
	return signed
}

func TestKeyImport_TicketIsValidOnce(t *testing.T) {
	needs.Time(t)
	dir := t.TempDir()
	o := newOwner(t, dir, newDatabase(t))
	first := o.transfer(nil, true)
	require.False(t, newOwner(t, t.TempDir(), newDatabase(t)).accepts(first.Ticket), "another node")
	o.stop()
	empty := newOwner(t, t.TempDir(), o.database)
	require.False(t, empty.accepts(first.Ticket), "a database from before the key, without its directory")
	empty.stop()

	o = newOwner(t, dir, o.database)
	require.True(t, o.accepts(first.Ticket))
	require.True(t, o.imported(nil))
	require.True(t, o.signs(1))

	_, err := o.retire()
	require.NoError(t, err)
	require.False(t, o.accepts(first.Ticket), "retired")
	require.True(t, o.imported(o.transfer(nil, true)))
	o.listen(t, o.key.NodeID()) // whatever the transfer states, the key is not new
	require.True(t, o.signs(3))
}

// Either record shows that the identity belongs here, or has left.
func TestKeyImport_OneLostRecordNeedsNoConfirmation(t *testing.T) {
	needs.Time(t)
	o := newOwner(t, t.TempDir(), newDatabase(t))
	require.True(t, o.imported(o.transfer(nil, true)))
	require.True(t, o.signs(1))
	o.stop()

	dir := t.TempDir()
	o = newOwner(t, dir, o.database)
	reply, err := o.importKey(nil)
	require.NoError(t, err)
	require.Equal(t, contract.ImportKeyReply{KeyMissing: true}, reply)
	require.True(t, o.imported(o.seal(keyfile.Statement{})))
	require.True(t, o.signs(2))
	o.stop()

	o = newOwner(t, dir, newDatabase(t))
	require.True(t, o.imported(nil))
	o.listen(t, o.key.NodeID()) // a replica may still sign through the old database
	require.True(t, o.signs(3))
	_, err = o.retire()
	require.NoError(t, err)
	o.stop()

	o = newOwner(t, dir, newDatabase(t))
	require.False(t, o.imported(nil))
	require.False(t, o.imported(o.seal(keyfile.Statement{})))
}

// Backups of both volumes are from before the key was generated. Its Secret still has the ticket.
func TestKeyImport_RestoreInvalidatesTickets(t *testing.T) {
	dir, restored := t.TempDir(), t.TempDir()
	o := newOwner(t, dir, newDatabase(t))
	ticket := o.transfer(nil, true).Ticket
	o.stop()
	require.NoError(t, os.CopyFS(restored, os.DirFS(dir)))
	require.False(t, newOwner(t, restored, o.database).accepts(ticket))
}

func TestKeyImport_GuardsWhatWasSigned(t *testing.T) {
	from, to := newOwner(t, t.TempDir(), newDatabase(t)), newOwner(t, t.TempDir(), newDatabase(t))
	id := from.key.NodeID()
	require.True(t, from.imported(from.transfer(nil, false)))
	retired, err := from.retire()
	require.NoError(t, err)
	require.Empty(t, retired.Records, "it was listening")
	require.True(t, from.imported(from.transfer(nil, false)))
	from.listen(t, id)
	require.False(t, from.signs(1), "its records were lost")
	require.True(t, from.signs(5))
	retired, err = from.retire()
	require.NoError(t, err)
	again, err := from.retire()
	require.NoError(t, err)
	require.Equal(t, retired, again)

	require.True(t, to.imported(to.transfer(retired.Records, false)))
	to.listen(t, id)
	require.False(t, to.signs(4))
	require.True(t, to.signs(6))
	_, err = to.retire()
	require.NoError(t, err)
	_, err = to.importKey(to.transfer(retired.Records, false))
	require.ErrorContains(t, err, "lack its signature ballot/6/0")

	to.key, to.name = signing.NewKey([32]byte{8}), "b.key"
	_, err = to.importKey(to.transfer(retired.Records, false))
	require.ErrorContains(t, err, "the records are for")
}

func TestKeyImport_KeepsTheExportedSchedule(t *testing.T) {
	needs.Time(t)
	from, to := newOwner(t, t.TempDir(), newDatabase(t)), newOwner(t, t.TempDir(), newDatabase(t))
	request := func(o *owner, schedule string, h *contract.KeyTransfer) string {
		reply, err := bus.Request(t.Context(), o.conn, contract.ImportKey(o.cfg.Replica), contract.ImportKeyRequest{
			NamedIdentity: o.id(), Options: contract.IdentityOptions{Schedule: schedule}, KeyTransfer: h,
		})
		require.NoError(t, err)
		require.True(t, reply.Imported)
		options, err := read.OptionsOf(t.Context(), o.db, o.key.NodeID())
		require.NoError(t, err)
		return options.Schedule
	}
	require.Equal(t, "late", request(from, "late", from.transfer(nil, true)))
	require.True(t, from.signs(1))
	retired, err := from.retire()
	require.NoError(t, err)

	require.Equal(t, "late", request(to, "", to.transfer(retired.Records, false)))
	require.Equal(t, "late", request(to, "", nil), "as for a further replica, or a repeated call")
	require.Equal(t, "other", request(to, "other", nil))
	require.Empty(t, request(to, "-", nil))
}

func TestKeyImport_OneNameForOneKey(t *testing.T) {
	o := newOwner(t, t.TempDir(), newDatabase(t))
	h := o.transfer(nil, true)
	require.True(t, o.imported(h))
	o.name = "b.key"
	_, err := o.importKey(h)
	require.ErrorIs(t, err, bus.Conflict)
	_, err = o.retire()
	require.ErrorIs(t, err, bus.NotFound)
	o.key = signing.NewKey([32]byte{8})
	_, err = o.importKey(h)
	require.ErrorContains(t, err, "expected the key of")
	o.name = "a.key"
	_, err = o.importKey(nil)
	require.ErrorIs(t, err, bus.Conflict)
}

// The API gateway relays transfers, and may be compromised.
func TestKeyImport_RefusesChangedTransfer(t *testing.T) {
	o := newOwner(t, t.TempDir(), newDatabase(t))
	h := o.transfer(nil, false)
	h.Generated = true
	_, err := o.importKey(h)
	require.ErrorContains(t, err, "a different statement")

	captured := o.transfer(nil, true)
	require.True(t, o.imported(captured))
	_, err = o.retire()
	require.NoError(t, err)
	captured.Ticket = o.transfer(nil, true).Ticket
	_, err = o.importKey(captured)
	require.ErrorContains(t, err, "a different statement")
}

func TestKeyImport_DryRunChangesNothing(t *testing.T) {
	o := newOwner(t, t.TempDir(), newDatabase(t))
	require.True(t, o.imported(o.transfer(nil, true)))
	reply, err := bus.Request(t.Context(), o.conn, contract.ImportKey(o.cfg.Replica), contract.ImportKeyRequest{
		NamedIdentity: o.id(), Options: contract.IdentityOptions{Placement: "other"}, DryRun: true,
	})
	require.NoError(t, err)
	require.True(t, reply.Imported)
	options, err := read.OptionsOf(t.Context(), o.db, o.key.NodeID())
	require.NoError(t, err)
	require.Equal(t, "data", options.Placement)
}
