package p2p

import (
	"bytes"
	"encoding/binary"
	"io"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer"
)

// script is a stream with some received bytes.
type script struct {
	network.Stream
	in io.Reader
}

func (s script) Read(p []byte) (int, error) { return s.in.Read(p) }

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
		out, err := io.ReadAll(guarded{ctx: t.Context(), maxSize: 1 << 20}.guard(script{in: bytes.NewReader(in)}))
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
