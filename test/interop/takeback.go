package interop

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/wire"
)

// takeBack moves the identity of a Smeshery node to go-spacemesh, as docs/operations/snapshots.md describes. The
// identity must continue its chain of ATXs, and earn again. The old node stays stopped, so no check may follow.
func (n *checker) takeBack(ctx context.Context, from, witness member) (string, error) {
	key, id, err := from.identity(n.dir)
	if err != nil {
		return "", err
	}
	params := n.Params()
	stopped := params.Epoch(params.Clock().LayerAt(time.Now())) + 1
	last, err := witness.awaitATX(ctx, id, stopped)
	if err != nil {
		return "", err
	}
	if _, err := testnet.Control(ctx, n.dir, "stop", []string{from.Name}); err != nil {
		return "", err
	}
	if err := n.moveOut(ctx, from, key, id, stopped+1); err != nil {
		return "", err
	}
	// The new node registers in its first epoch, and publishes in its second.
	next, err := witness.awaitATX(ctx, id, stopped+2)
	if err != nil {
		return "", err
	}
	earning := stopped + 3
	err = testnet.Await(ctx, func() error { return witness.earns(ctx, id, params.FirstLayer(earning)) })
	if err != nil {
		return "", err
	}
	var failures []error
	for _, m := range n.members() {
		if m.Name != from.Name {
			failures = append(failures, m.continues(ctx, last, next))
		}
	}
	return fmt.Sprintf("an identity left Smeshery in epoch %d, and earns with go-spacemesh in epoch %d",
		stopped, earning), errors.Join(failures...)
}

// identity returns the key file and the id of a Smeshery node's only identity.
func (m member) identity(dir string) (key, id []byte, err error) {
	if key, err = os.ReadFile(filepath.Join(dir, m.Name, keyfile.Dir, keyfile.LocalName)); err != nil {
		return nil, nil, err
	}
	pair, err := hex.DecodeString(string(bytes.TrimSpace(key)))
	return key, pair[len(pair)/2:], err
}

// moveOut starts go-spacemesh in an epoch, with the snapshot, the key and the PoST data of a stopped node.
func (n *checker) moveOut(ctx context.Context, from member, key, id []byte, start wire.EpochID) error {
	home, err := n.export(ctx, from)
	if err != nil {
		return err
	}
	data := os.DirFS(filepath.Join(n.dir, from.Name, "post", hex.EncodeToString(id)))
	err = errors.Join(
		os.Mkdir(filepath.Join(home, keyfile.Dir), 0o700),
		atomicfile.Replace(filepath.Join(home, keyfile.Dir, keyfile.LocalName), key, 0o600),
		os.CopyFS(filepath.Join(home, "post"), data),
		actor.Sleep(ctx, time.Until(n.start(start))),
	)
	if err == nil {
		_, err = n.joinIn(ctx, home, testnet.Node{GoSpacemesh: true, Identities: 1})
	}
	return err
}

// awaitATX returns the id of the first ATX that an identity publishes from an epoch on.
func (m member) awaitATX(ctx context.Context, identity []byte, from wire.EpochID) (id []byte, err error) {
	conn, err := m.Dial()
	if err != nil {
		return nil, err
	}
	err = testnet.Await(ctx, func() error {
		list, err := v2.NewActivationServiceClient(conn).List(ctx, &v2.ActivationRequest{
			SmesherId: [][]byte{identity}, StartEpoch: uint32(from), Limit: 1,
		})
		if err != nil {
			return err
		}
		if len(list.Activations) == 0 {
			return fmt.Errorf("%s has no ATX of %x from epoch %d on", m.Name, identity, from)
		}
		id = list.Activations[0].Id
		return nil
	})
	return id, err
}

// earns returns nil if an identity has a reward from a layer on.
func (m member) earns(ctx context.Context, identity []byte, from wire.LayerID) error {
	conn, err := m.Dial()
	if err != nil {
		return err
	}
	list, err := v2.NewRewardServiceClient(conn).List(ctx, &v2.RewardRequest{
		StartLayer: uint32(from), FilterBy: &v2.RewardRequest_Smesher{Smesher: identity}, Limit: 1,
	})
	if err == nil && len(list.Rewards) == 0 {
		err = fmt.Errorf("%s has no reward of %x from layer %d on", m.Name, identity, from)
	}
	return err
}

// continues returns nil if the node has the ATX next as the successor of last, and no proof against their identity.
func (m member) continues(ctx context.Context, last, next []byte) error {
	conn, err := m.Dial()
	if err != nil {
		return err
	}
	got, err := v1.NewActivationServiceClient(conn).Get(ctx, &v1.GetRequest{Id: next})
	switch {
	case err != nil:
		return fmt.Errorf("%s (%s): ATX %x: %w", m.Name, kind(m.Node), next, err)
	case got.MalfeasanceProof != nil:
		return fmt.Errorf("%s (%s) has a proof of malfeasance: %v", m.Name, kind(m.Node), got.MalfeasanceProof)
	}
	if previous := got.Atx.GetPreviousAtxs(); len(previous) != 1 || !bytes.Equal(previous[0].Id, last) {
		return fmt.Errorf("%s (%s): ATX %x follows %v, expected %x", m.Name, kind(m.Node), next, previous, last)
	}
	return nil
}
