package activation

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/keys/records"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// ExportRecords retires an identity and returns its guard records as a JSON document, for tools
// that run while no service does. db connects as activation.
func ExportRecords(ctx context.Context, db *store.DB, now time.Time, genesis [20]byte, id wire.NodeID) ([]byte, error) {
	return records.Export(ctx, db, genesis[:], id, now)
}

// ImportRecords adds a document of ExportRecords to the identity's guard records, and ends its
// retirement.
func ImportRecords(ctx context.Context, db *store.DB, genesis [20]byte, document []byte) (wire.NodeID, error) {
	doc, err := records.Parse(document, genesis[:])
	if err != nil {
		return wire.NodeID{}, err
	}
	return doc.Identity, records.Import(ctx, db, doc)
}

// Quarantine is the result of QuarantineRestored.
type Quarantine struct {
	// Layer and Epoch are the last ones in quarantine; Epoch is that of ATXs.
	Layer wire.LayerID
	Epoch wire.EpochID
	// Handovers is how many identities of the Kubernetes operator it has retired until a new handover.
	Handovers int64
}

// QuarantineRestored prevents all identities from signing in slots that may have been signed in
// rows that a restored database lacks: all slots until now. Signing that was suspended because of a
// copy or a restore resumes after that; the operator's identities also need a new handover. db
// connects as activation.
func QuarantineRestored(ctx context.Context, db *store.DB, params *network.Params, now time.Time, reason string) (Quarantine, error) {
	layer := params.Clock().LayerAt(now)
	through := guard.LostUntil(layer, params.Epoch(layer))
	q := Quarantine{Layer: wire.LayerID(through[signing.SlotBallot]), Epoch: wire.EpochID(through[signing.SlotATX])}
	err := guard.Quarantine(ctx, db, nil, through, reason)
	if err == nil {
		err = guard.ReinstateCopied(ctx, db)
	}
	if err == nil {
		q.Handovers, err = guard.RetireRestored(ctx, db)
	}
	if err == nil {
		err = ConfirmMoved(ctx, db)
	}
	return q, err
}

// Reinitialize orders that missing PoST data of an identity is initialised again. Without it, the
// identity waits until the data is available. Labels on disk are retained. db connects as
// activation; a running service follows within seconds.
func Reinitialize(ctx context.Context, db *store.DB, id wire.NodeID) error {
	return tasks.Reinitialize(ctx, db, id)
}

func (w *working) serveIdentities(ctx context.Context) error {
	queue := bus.Queue{Length: 64, Full: actor.Reject}
	_, e1 := bus.Serve(ctx, w.deps.Bus, contract.AddIdentity(w.cfg.Replica), queue, w.addIdentity)
	_, e2 := bus.Serve(ctx, w.deps.Bus, contract.ListIdentities(w.cfg.Replica), queue, w.listIdentities)
	_, e3 := bus.Serve(ctx, w.deps.Bus, contract.ExportIdentity(w.cfg.Replica), queue, w.exportIdentity)
	_, e4 := bus.Serve(ctx, w.deps.Bus, contract.ImportIdentity(w.cfg.Replica), queue, w.importIdentity)
	_, e5 := bus.Serve(ctx, w.deps.Bus, contract.Smeshing(w.cfg.Replica), queue, w.smeshing)
	_, e6 := bus.Serve(ctx, w.deps.Bus, contract.ConfigureIdentity(w.cfg.Replica), queue, w.configureIdentity)
	return errors.Join(e1, e2, e3, e4, e5, e6)
}

// addIdentity loads a key file, and creates it before if requested.
func (w *working) addIdentity(ctx context.Context, r contract.AddIdentityRequest) (contract.IdentityReply, error) {
	var reply contract.IdentityReply
	dir := w.cfg.Identities
	if err := cmp.Or(w.checkKeyName(r.Name), w.checkOptions(r.Options)); err != nil {
		return reply, err
	}
	if r.Create {
		if err := w.createKey(dir, r.Name); err != nil {
			return reply, bus.Errorf(bus.BadRequest, "%v", err)
		}
	}
	found, err := keyfile.Load(dir)
	if err != nil {
		return reply, bus.Errorf(bus.BadRequest, "%v", err)
	}
	i := slices.IndexFunc(found, func(f keyfile.Identity) bool { return f.Name == r.Name })
	if i < 0 {
		return reply, bus.Errorf(bus.BadRequest, "key file %q not found", r.Name)
	}
	if err := w.saveOptions(ctx, found[i].Key.NodeID(), r.Name, r.Options); err != nil {
		return reply, err
	}
	w.loadKey(found[i])
	reply.Node = found[i].Key.NodeID()
	return reply, w.share(ctx)
}

func (w *working) loadKey(file keyfile.Identity) {
	w.names.add([]keyfile.Identity{file})
	if !w.guard.HasKey(file.Key.NodeID()) { // Add copies all keys
		w.guard.Add(file.Key)
	}
}

func (w *working) checkKeyName(name string) error {
	switch {
	case w.cfg.Identities == "":
		return bus.Errorf(bus.BadRequest, "no directory of identities configured")
	case name != filepath.Base(name) || filepath.Ext(name) != ".key" || name == ".key":
		return bus.Errorf(bus.BadRequest, "key file name is %q, expected NAME.key without a directory", name)
	}
	return nil
}

// createKey validates the directory before it adds a key.
func (w *working) createKey(dir, name string) error {
	if _, err := keyfile.Load(dir); err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
		return err
	}
	var seed [32]byte
	if _, err := rand.Read(seed[:]); err != nil {
		return err
	}
	return keyfile.Store(dir, keyfile.Identity{Name: name, Key: signing.NewKey(seed)})
}

func (w *working) listIdentities(ctx context.Context, _ contract.None) (contract.IdentityListReply, error) {
	var reply contract.IdentityListReply
	steps, err := read.Steps(ctx, w.deps.DB)
	if err != nil {
		return reply, err
	}
	retired, err := read.Retired(ctx, w.deps.DB)
	if err != nil {
		return reply, err
	}
	unknown, err := read.UnknownPostServices(ctx, w.deps.DB)
	if err != nil {
		return reply, err
	}
	reply.Unknown = store.Column(unknown, func(u *read.UnknownPostService) wire.NodeID { return u.Node })
	held := w.guard.Terms()
	for _, id := range w.guard.All() {
		info := contract.IdentityInfo{Node: id, Name: w.names.of(id), Retired: slices.Contains(retired, id)}
		_, info.Held = held[id]
		if i := slices.IndexFunc(steps, func(s read.IdentityStep) bool { return s.Node == id }); i >= 0 {
			s := &steps[i]
			info.Step, info.Publish, info.Until, info.Note, info.Data = string(s.Step), s.Publish, s.Until, s.Note, s.Data()
		}
		reply.Identities = append(reply.Identities, info)
	}
	slices.SortFunc(reply.Identities, func(a, b contract.IdentityInfo) int { return cmp.Compare(a.Name, b.Name) })
	return reply, nil
}

// exportIdentity retires the identity before it reads the records. A repeat returns the same.
func (w *working) exportIdentity(ctx context.Context, r contract.ExportIdentityRequest) (contract.IdentityDocument, error) {
	id := w.cfg.Network.Genesis.ID()
	doc, err := records.Export(ctx, w.deps.DB, id[:], r.Node, w.deps.Now())
	if err != nil {
		return contract.IdentityDocument{}, err
	}
	return contract.IdentityDocument{Document: doc}, w.share(ctx)
}

// importIdentity adds records. A repeat changes nothing.
func (w *working) importIdentity(ctx context.Context, d contract.IdentityDocument) (contract.IdentityReply, error) {
	node, err := ImportRecords(ctx, w.deps.DB, w.cfg.Network.Genesis.ID(), d.Document)
	if errors.Is(err, records.ErrDocument) || errors.Is(err, records.ErrNetwork) {
		return contract.IdentityReply{}, bus.Errorf(bus.BadRequest, "%v", err)
	}
	if err != nil {
		return contract.IdentityReply{}, err
	}
	return contract.IdentityReply{Node: node}, w.share(ctx)
}
