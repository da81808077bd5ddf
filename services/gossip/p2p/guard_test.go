package p2p

import (
	"bytes"
	"encoding/binary"
	"io"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer"
)

// script is a stream with some received bytes.
type script struct {
	network.Stream
	in io.Reader
}

func (s script) Read(p []byte) (int, error) { return s.in.Read(p) }

func (script) Conn() network.Conn { return anonymous{} }

type anonymous struct{ network.Conn }

func (anonymous) RemotePeer() libpeer.ID { return "" }

// A peer's excess is the time by which it is ahead of its rate, however slow this node is.
func TestGuardedStream_ExcessIsTheDelay(t *testing.T) {
	var excesses []int
	now := time.Now()
	g := guarded{
		ctx: t.Context(), maxSize: 1 << 20, now: func() time.Time { return now },
		addExcess: func(_ libpeer.ID, n int) { excesses = append(excesses, n) },
	}
	in := framed(bytes.Repeat(publish(peer.TopicATX, nil), 12*maxPart)) // two parts above the burst
	_, err := io.ReadAll(g.guard(script{in: bytes.NewReader(in)}))
	require.NoError(t, err)
	require.Equal(t, []int{5, 10}, excesses)
}

// Gossip reads all that a peer sent, in parts that each have whole fields.
func FuzzGuardedStream(f *testing.F) {
	for _, rpc := range [][]byte{
		{}, publish(peer.TopicATX, []byte("x")), bytes.Repeat(publish(peer.TopicATX, nil), 2*maxPart),
		{3<<3 | 2, 2, 8, 1}, {0xff},
	} {
		f.Add(rpc)
	}
	f.Fuzz(func(t *testing.T, rpc []byte) {
		if len(rpc) > 2000 { // it might have more messages than are read at once
			return
		}
		in := framed(rpc)
		g := guarded{ctx: t.Context(), maxSize: 1 << 20, now: time.Now}
		out, err := io.ReadAll(g.guard(script{in: bytes.NewReader(in)}))
		require.NoError(t, err)
		var got []byte
		for parts := bytes.NewBuffer(out); parts.Len() > 0; {
			size, err := binary.ReadUvarint(parts)
			require.NoError(t, err)
			part := parts.Next(int(size))
			require.Len(t, part, int(size))
			fields, n := firstFields(part, len(part))
			require.Equal(t, len(part), fields)
			require.LessOrEqual(t, n, maxPart)
			got = append(got, part...)
		}
		require.True(t, bytes.Equal(rpc, got))
	})
}
