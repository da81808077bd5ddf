package consensus_test

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/settest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// requireSetIsStored submits a set by reference, as gossip and a replay do.
func requireSetIsStored(t *testing.T, size int) {
	w := newWorld(t, network.Fastnet())
	w.at(w.genesis + 1)
	w.start()
	defer w.stopService()
	ids := settest.IDs(size)
	w.addATXs(2, ids[:1])
	object := contract.FetchedObject{Hash: setstream.Hash(ids)}
	raw := append(codec.MustEncode(&setstream.Header{Epoch: 2, Size: uint32(size)}), setstream.Bytes(ids)...)
	submit := func(from *bus.Conn) (action validation.Action, stored int) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		r, err := bus.SubmitActiveSet(ctx, from, object, bytes.NewReader(raw))
		require.NoError(t, err)
		require.NoError(t,
			w.rows.QueryRow(ctx, "SELECT coalesce(sum(length(ids)), 0) / 32 FROM consensus.pieces").Scan(&stored))
		return r.Action, stored
	}
	raw[len(raw)-1]++
	action, stored := submit(w.gossip)
	require.Equal(t, validation.Reject, action)
	require.Zero(t, stored)
	raw[len(raw)-1]--
	action, stored = submit(w.node)
	require.Equal(t, validation.Accept, action)
	require.Equal(t, size, stored)
}

func TestActiveSet_ByReference(t *testing.T) { requireSetIsStored(t, 50_000) }

func TestActiveSet_Largest(t *testing.T) {
	needs.Suite(t)
	requireSetIsStored(t, wire.MaxActiveSet)
}
