package launch

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/download"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// oldNetwork describes what remains of the old network.
type oldNetwork struct {
	// layer is the last one of a state.sql; 0 for a checkpoint.
	layer wire.LayerID
	// epoch is the last one in which an ATX was published.
	epoch                        wire.EpochID
	identities, accounts, vaults int
	coins                        uint64
	// golden: an ATX commits to the golden ATX, which shows that the genesis is the right one.
	golden bool
	// hasFinalATXs: its last ATXs are from go-spacemesh v1.8. A checkpoint does not show that.
	hasFinalATXs bool
}

// maxAge keeps the times of a restarted network far from the overflow of a duration.
const maxAge = 100 * 365 * 24 * time.Hour

const describeNetwork = "specify its network config with --network, a node's config with --config, or its --preset"

// prepareRestart completes the genesis of the old network. It stays as it is: it is in all signatures and data
// directories, and it defines the layers in which vaults vest.
func (n *Network) prepareRestart(o *Options) error {
	if len(o.Accounts)+len(o.Vaults) > 0 {
		return errors.New("a restarted network has the accounts and vaults of its checkpoint, and no others")
	}
	rules := n.cfg.Smeshery.RuleVersions.Schedule()
	if unknown, found := rules.FirstAbove(network.LatestRules); found {
		return fmt.Errorf("the old network schedules rule version %d, which this release does not support; "+
			"upgrade Smeshery", unknown.Version)
	}
	if o.GoSpacemesh && len(rules) > 0 {
		return errors.New("--allow-go-spacemesh: the old network rejects weak proofs, and its members keep that rule")
	}
	if info, err := os.Stat(o.Checkpoint); err != nil {
		return fmt.Errorf("--from-checkpoint: %w", err)
	} else if info.IsDir() {
		return fmt.Errorf("--from-checkpoint: %s is a directory, expected a checkpoint or a state.sql", o.Checkpoint)
	}
	genesis := &n.cfg.Genesis
	if genesis.Time.IsZero() {
		if err := n.readGenesis(filepath.Dir(o.Checkpoint)); err != nil {
			return err
		}
	}
	now := o.Now()
	start := o.Start.from(now)
	if start.Before(now.Truncate(time.Second)) {
		return fmt.Errorf("--restart-time: %s is in the past", start.Format(time.RFC3339))
	}
	age := start.Sub(genesis.Time)
	layer := n.cfg.Main.LayerDuration
	tooManyLayers := layer > 0 && age/layer > math.MaxInt32
	if age > maxAge || tooManyLayers {
		return fmt.Errorf("--restart-time: %s is too long after the genesis in %d to number its layers",
			start.Format(time.RFC3339), genesis.Time.Year())
	}
	n.cfg.Recovery.URI = ""
	n.cfg.Recovery.Layer = 0
	n.cfg.Smeshing.Opts.NumUnits = n.cfg.Post.MinNumUnits
	deriveGrace(n.cfg, o.GoSpacemesh)
	return nil
}

// readGenesis takes the genesis from the data directory of an old node.
func (n *Network) readGenesis(dir string) error {
	saved, err := node.ReadGenesis(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the genesis time of the network is unknown; %s", describeNetwork)
	} else if err != nil {
		return err
	}
	genesis := &n.cfg.Genesis
	genesis.Time = saved.Time
	genesis.ExtraData = saved.ExtraData
	genesis.Accounts = make(map[string]uint64)
	for _, a := range saved.Accounts {
		genesis.Accounts[a.Address] = a.Balance
	}
	return nil
}

// restart writes the checkpoint, and chooses the first layer.
//
// The layers and epochs in which the network stood still have passed without blocks, and so have all old ATXs. The
// network therefore begins like a new one: identities register with a PoET, publish their ATXs in the next epoch, and
// vote from the first layer of the one after that. An earlier layer would only add layers without blocks.
func (n *Network) restart(ctx context.Context, o *Options) error {
	n.old = new(oldNetwork)
	path := filepath.Join(n.dir, CheckpointFile)
	hash := sha256.New()
	if err := atomicfile.ReplaceWith(path, 0o644, func(f *os.File) ([]byte, error) {
		return nil, n.convert(ctx, o.Checkpoint, io.MultiWriter(f, hash))
	}); err != nil {
		if inner := errors.Unwrap(err); inner != nil {
			err = inner // the fault is usually not in the new file
		}
		return err
	}
	if err := n.old.read(ctx, path, n.Params.Genesis.GoldenATX()); err != nil {
		return fmt.Errorf("%s: %w", o.Checkpoint, err)
	}
	if err := n.verify(o, o.Now()); err != nil {
		return fmt.Errorf("%s: %w; %s", o.Checkpoint, err, describeNetwork)
	}
	if err := n.continueVersions(); err != nil {
		return err
	}
	if err := n.verifyProofs(ctx, o); err != nil {
		return fmt.Errorf("%s: %w", o.Checkpoint, err)
	}
	publish := n.firstPublishEpoch(o)
	n.cfg.Recovery.URI = download.Checksum(hash.Sum(nil)).Pin(n.services.CheckpointURL)
	n.cfg.Recovery.Layer = uint32(n.Params.FirstLayer(publish + 1))
	// Members validate old ATXs again that the checkpoint lacks. Those must stay valid, so the rules begin after them.
	wasStrict := n.cfg.Smeshery.RuleVersions.Schedule().At(publish) >= network.StrictRules
	if !o.GoSpacemesh && !wasStrict {
		n.cfg.Smeshery.RuleVersions = config.RuleVersions{uint32(publish): network.StrictRules}
	}
	n.notef("The checkpoint must be the network's latest state. If it lacks an identity's last ATX, " +
		"that identity must keep its data directory: without that ATX, publishing another would allow others to " +
		"cancel it.")
	return n.resolve()
}

// firstPublishEpoch returns the first epoch for whose ATXs identities can register after the restart.
func (n *Network) firstPublishEpoch(o *Options) wire.EpochID {
	now := o.Now()
	calendar := n.calendar()
	start := o.Start.from(now)
	if start.Before(now) {
		start = now
	}
	publish := calendar.EpochAt(start) + 1
	for calendar.WindowOpens(publish).Before(start) {
		publish++
	}
	// A node ignores a checkpoint unless its layer is after the one that it has restored (spec 07 §11.5).
	if last := wire.LayerID(o.Config.Recovery.Layer); n.Params.FirstLayer(publish+1) <= last {
		publish = n.Params.Epoch(last)
		n.notef("The network begins later than --restart-time allows, because it must begin after its last "+
			"restart in layer %d.", last)
	}
	return publish
}

// convert copies a checkpoint, or writes the checkpoint of a snapshot or a state.sql.
func (n *Network) convert(ctx context.Context, path string, to io.Writer) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	in := bufio.NewReader(f)
	switch head, _ := in.Peek(16); { // a short file fails as JSON
	case bytes.HasPrefix(head, []byte{0x28, 0xb5, 0x2f, 0xfd}):
		return fmt.Errorf("%s is compressed; decompress it with zstd -d", path)
	case string(head) != "SQLite format 3\x00":
		text := bufio.NewReader(textfile.NewReader(in))
		head, _ = text.Peek(16)
		if rest := bytes.TrimSpace(head); len(rest) > 0 && rest[0] != '{' {
			return fmt.Errorf("%s is neither a checkpoint nor a state.sql", path)
		}
		_, err := io.Copy(to, text)
		return err
	}
	if rowfile.LacksLog(path) {
		n.notef("Check that %s is complete: %s.", path, rowfile.LogHint)
	}
	db, err := historyfile.OpenSnapshot(ctx, path, n.Params)
	if err != nil {
		return err
	}
	defer db.Close()
	if err := n.old.readVersion(ctx, db); err != nil {
		return err
	}
	written, err := db.WriteCheckpoint(ctx, to)
	n.old.layer = written.Layer
	n.old.golden = written.Golden
	if written.Malicious > 0 {
		n.notef("%d malicious identities are left out. Checkpoints have no malfeasance proofs, so these identities "+
			"may join again as new ones.", written.Malicious)
	}
	return err
}

// read validates a checkpoint as nodes do, and counts its content. The ATXs of an identity follow each other.
func (h *oldNetwork) read(ctx context.Context, path string, golden wire.ATXID) error {
	read := func(visit func(*checkpoint.Batch) error) error {
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		const anyLayer = 1 // nothing is restored here, but Read requires a layer
		return checkpoint.Read(f, anyLayer, func(b *checkpoint.Batch) error { return errors.Join(visit(b), ctx.Err()) })
	}
	var identity wire.NodeID
	repeated := newDuplicates()
	err := read(func(b *checkpoint.Batch) error {
		for i := range b.ATXs {
			a := &b.ATXs[i]
			h.epoch = max(h.epoch, a.PublishEpoch)
			h.golden = h.golden || a.Commitment == golden
			if a.Smesher != identity {
				identity = a.Smesher
				h.identities++
			}
		}
		h.countAccounts(b.Accounts)
		return repeated.add(b)
	})
	if err != nil {
		return err
	}
	if h.accounts == 0 {
		return checkpoint.ErrNoAccounts // nodes would fund the genesis accounts again
	}
	return repeated.checkATXs(read)
}

func (h *oldNetwork) countAccounts(accounts []wire.Account) {
	for _, a := range accounts {
		h.accounts++
		h.coins += a.Balance
		if a.TemplateAddress != nil && *a.TemplateAddress == vm.Vault.Address() {
			h.vaults++
		}
	}
}

// verify returns an error if the history does not belong to the configured network.
func (n *Network) verify(o *Options, now time.Time) error {
	old := n.old
	params := &n.Params
	current := params.Clock().LayerAt(now)
	id := params.Genesis.ID()
	foreign := fmt.Sprintf("no ATX refers to the genesis of %s (%x)", n.cfg.NetworkName(), id[:])
	complete := old.layer > 0 && o.Config.Recovery.Layer == 0 // a database that began with the genesis
	mustShowGenesis := complete || !o.Config.IsSet("genesis.genesis-time")
	switch {
	case !old.golden && mustShowGenesis:
		return errors.New(foreign)
	case old.layer > current+1 || old.epoch > params.Epoch(current)+1:
		return fmt.Errorf("its history reaches into the future: the configured network is now in layer %d of epoch %d",
			current, params.Epoch(current))
	case old.layer > 0 && old.epoch > params.Epoch(old.layer)+2:
		return fmt.Errorf("its ATXs reach epoch %d, but its balances only reach layer %d, which is in epoch %d: "+
			"its node was not synced, or the epoch length is different", old.epoch, old.layer, params.Epoch(old.layer))
	case !old.golden: // a checkpoint lacks the first identities if they are malicious
		n.notef("Check the configuration: %s.", foreign)
	}
	return nil
}
