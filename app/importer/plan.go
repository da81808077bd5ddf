package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Options configure Read.
type Options struct {
	// Dir is the data directory of the go-spacemesh node.
	Dir     string
	Network network.Params
	// Coinbase is this node's. ATXs that are under way keep the coinbase of the old node.
	Coinbase wire.Address
	// PoETs are the normalised addresses from which this node fetches proofs; nil if they are
	// unknown.
	PoETs []string
	Now   time.Time
	// Older: the node ran after the directory was copied, so epochs are closed for which
	// it may have published an ATX since.
	Older bool
	// PostDirs may contain PoST data, directly or in subdirectories.
	PostDirs []string
	// Renamed selects the keys that are read although Identity.RenameKey has renamed them; nil selects none.
	Renamed func(wire.NodeID) bool
}

// Plan describes an import.
type Plan struct {
	Dir string
	// Notes are warnings that concern all identities.
	Notes []string
	// Running is the evidence that a node still uses the directory.
	Running []string
	// Recorded is the last layer in the databases.
	Recorded wire.LayerID
	// Layer and Epoch are the last closed ones.
	Layer      wire.LayerID
	Epoch      wire.EpochID
	Identities []*Identity

	network network.Params
}

// Identity is an identity to import.
type Identity struct {
	// Dir is the old node's data directory, Name the name of the key file there.
	Dir, Name string
	Key       signing.Key
	Records   *records.Document
	// Last is the latest ATX; nil if there is none.
	Last *history.ATX
	// first is the initial ATX, with the commitment.
	first *history.ATX
	// atxs are all, by epoch.
	atxs []history.ATX
	// Publish is the publish epoch of the ATX under way, Step describes its progress; empty if
	// there is none.
	Publish wire.EpochID
	Step    string
	// Coinbase is the coinbase of a complete ATX under way; else nil.
	Coinbase *wire.Address
	// Malicious: the network has a malfeasance proof.
	Malicious bool
	// Data is the PoST data; nil if none was found.
	Data *Data
	// Missing lists what the identity needs to continue.
	Missing []string
	// Copies are the same key in other directories; see Unite.
	Copies []*Identity
	// Conflict is a slot for which two of them signed different messages; empty if there is none.
	Conflict string
}

// ErrOtherNetwork is returned for a directory of another network.
var ErrOtherNetwork = errors.New("the directory belongs to another network")

// clockOffset is the most by which the clock of a running node is off (spec 08 §11.2).
const clockOffset = 10 * time.Second

// maxUnrecorded is by how many layers a node may be behind and still vote (spec 08 §8.1).
const maxUnrecorded = 36

// ErrFuture is returned for a directory whose layers are far ahead of the clock.
var ErrFuture = errors.New("its identities could not vote until then; correct this machine's clock or, " +
	"if the old node's clock was ahead, back up its state.sql and delete the future rows from its layers table")

// lastPossibleVote returns the last layer in which the old node may have voted. Nothing opens a closed layer again, and
// no peer has confirmed either clock, so neither of them closes the distant future alone. The exception is an older
// copy, for which only this machine's clock bounds what was signed.
func (o *Options) lastPossibleVote(recorded wire.LayerID) (wire.LayerID, error) {
	clock := o.Network.Clock()
	if recorded > max(clock.LayerAt(o.Now.Add(24*time.Hour)), o.Network.EffectiveGenesis()) {
		return 0, fmt.Errorf("%s has layer %d of %s: %w", o.Dir, recorded,
			clock.Start(recorded).UTC().Format(time.DateOnly+" MST"), ErrFuture)
	}
	now := clock.LayerAt(o.Now.Add(clockOffset))
	if !o.Older {
		now = min(now, recorded+maxUnrecorded)
	}
	return max(recorded, now), nil
}

// reader reads one directory.
type reader struct {
	Options
	node     *gospacemesh.Node
	epoch    wire.EpochID
	verifier signing.Verifier
	// proofs caches PoET proofs, which identities share.
	proofs map[wire.PoetProofRef]*history.PoetProof
}

// Read plans an import. It changes nothing.
func Read(ctx context.Context, o Options) (*Plan, error) {
	if err := checkNetwork(o.Dir, o.Network.Genesis); err != nil {
		return nil, err
	}
	keys, notes, err := o.keys()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", o.Dir, err)
	}
	running, err := findRunning(o.Dir)
	if err != nil {
		return nil, err
	}
	old, err := gospacemesh.OpenNode(ctx, o.Dir)
	if err != nil {
		return nil, err
	}
	defer old.Close()
	data, err := findData(o.PostDirs)
	if err != nil {
		return nil, err
	}
	genesis := o.Network.Genesis.ID()
	clock := o.Network.Clock()
	plan := &Plan{Dir: o.Dir, network: o.Network, Notes: append(notes, old.Notes...), Running: running}
	if plan.Recorded, err = old.LastLayer(ctx); err != nil {
		return nil, err
	}
	if plan.Layer, err = o.lastPossibleVote(plan.Recorded); err != nil {
		return nil, err
	}
	plan.Epoch = o.Network.Epoch(plan.Layer)
	if o.Older {
		plan.Notes = append(plan.Notes, "check this machine's clock: an older copy closes all layers and epochs up to "+
			o.Now.UTC().Format(time.DateTime)+" UTC for good")
	}
	r := &reader{
		Options: o, node: old, epoch: o.Network.Epoch(clock.LayerAt(o.Now)),
		verifier: signing.NewVerifier(genesis[:]),
		proofs:   make(map[wire.PoetProofRef]*history.PoetProof),
	}
	slotsOf := make(map[wire.NodeID]*signed)
	for _, file := range keys {
		identity, slots, err := r.identity(ctx, plan, file)
		if err != nil {
			return nil, fmt.Errorf("identity %s: %w", file.Name, err)
		}
		identity.Data = data[file.Key.NodeID()]
		identity.noteData()
		plan.Identities = append(plan.Identities, identity)
		slotsOf[file.Key.NodeID()] = slots
	}
	const neverRestarted = 0
	if plan.CheckRestart(neverRestarted) != nil {
		plan.Notes = append(plan.Notes,
			"identities have go-spacemesh v1.8 ATXs, so they can only continue on a network restarted from a "+
				"checkpoint that includes their last ATXs")
	}
	return plan, certifications(ctx, old, slotsOf)
}

// identity reads the records of an identity, and closes slots that it may have signed
// without a record.
func (r *reader) identity(ctx context.Context, plan *Plan, file keyfile.Identity) (*Identity, *signed, error) {
	id := file.Key.NodeID()
	imported := &Identity{Dir: r.Dir, Name: file.Name, Key: file.Key, Records: records.New(&r.Network, id, r.Now)}
	slots := &signed{verifier: r.verifier, doc: imported.Records}
	atxs, err := r.node.ATXs(ctx, id)
	if err != nil {
		return nil, nil, err
	}
	imported.setATXs(atxs)
	if err := slots.atxsAndBallots(ctx, r.node, imported.atxs); err != nil {
		return nil, nil, err
	}
	if imported.Last != nil {
		imported.Records.LastATX = &records.LastATX{ID: imported.Last.ID,
			PublishEpoch: uint32(imported.Last.PublishEpoch)}
	}
	if err := slots.marriage(ctx, r.node); err != nil {
		return nil, nil, err
	}
	if imported.Malicious, err = r.node.Malicious(ctx, id); err != nil {
		return nil, nil, err
	}
	if err := r.progress(ctx, imported); err != nil {
		return nil, nil, err
	}
	r.closeUnrecorded(plan, slots, imported)
	return imported, slots, nil
}

// setATXs sorts the ATXs of the identity by epoch, and finds the initial and the last one.
func (i *Identity) setATXs(atxs []history.ATX) {
	slices.SortStableFunc(atxs, func(a, b history.ATX) int { return cmp.Compare(a.PublishEpoch, b.PublishEpoch) })
	i.atxs = atxs
	for n := range atxs {
		atx := &atxs[n]
		if i.Last == nil || isLater(atx, i.Last) {
			i.Last = atx
		}
		if atx.Commitment != nil {
			i.first = atx
		}
	}
}

func isLater(a, b *history.ATX) bool {
	if a.PublishEpoch != b.PublishEpoch {
		return a.PublishEpoch > b.PublishEpoch
	}
	return a.Received.After(b.Received)
}

// noteData records that the identity has PoST data, complete or not, so that this node never
// initializes it again on its own.
func (i *Identity) noteData() {
	p := i.Records.Progress
	switch {
	case i.Data != nil:
		m := i.Data.Metadata
		p.Data = &records.Data{Commitment: m.CommitmentATX[:], Units: int64(m.NumUnits), Complete: true}
	case p.InitialPost != nil:
		p.Data = &records.Data{
			Commitment: p.InitialPost.Commitment, Units: p.InitialPost.Units, Complete: true,
		}
	case i.first != nil:
		p.Data = &records.Data{Commitment: i.first.Commitment[:], Units: int64(i.Last.Units), Complete: true}
	}
}

// closeUnrecorded closes the slots that may have been signed without a record.
func (r *reader) closeUnrecorded(p *Plan, s *signed, i *Identity) {
	for _, kind := range []signing.SlotKind{
		signing.SlotProposal, signing.SlotBallot, signing.SlotHare, signing.SlotCertify,
	} {
		s.doc.Close(kind, uint32(p.Layer))
	}
	for _, kind := range []signing.SlotKind{signing.SlotBeaconFirst, signing.SlotBeaconFollowup} {
		s.doc.Close(kind, uint32(p.Epoch))
	}
	if !r.Older {
		return
	}
	s.doc.Close(signing.SlotATX, uint32(p.Epoch))
	if c := i.Records.Progress.Challenge; c != nil && wire.EpochID(c.PublishEpoch) <= p.Epoch {
		i.dropChallenge("not imported: the ATX may have been published after the copy was made")
	}
}

// checkNetwork compares the genesis in a data directory with this node's.
func checkNetwork(dir string, genesis network.Genesis) error {
	found, err := node.ReadGenesis(dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w; every go-spacemesh data directory has this file, which identifies the network", err)
	}
	if err != nil {
		return err
	}
	if got, expected := found.ID(), genesis.ID(); got != expected {
		return fmt.Errorf("%s: %w: expected genesis id %x, got %x", dir, ErrOtherNetwork, expected[:], got[:])
	}
	return nil
}
