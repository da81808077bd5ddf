package poet

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"math"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestFlood_LeavesPlacesForAllOthers(t *testing.T) {
	t.Parallel()
	const places, attackersBits = 1024, 6
	veteran := key(1)
	newcomer := key(2)
	w := newWorld(t)
	w.cfg.MaxMembers = places
	w.withATX = func(context.Context, []wire.NodeID) ([]wire.NodeID, error) {
		return []wire.NodeID{wire.NodeID(veteran.Public().(ed25519.PublicKey))}, nil
	}
	first, _ := w.start(nil)
	second, _ := w.start(func(c *Config) { c.Dir = "" })
	pow := w.pow(first)
	// submit registers with a proof of work that has exactly so many bits beyond the difficulty.
	submit := func(s *Service, key ed25519.PrivateKey, challenge byte, extraBits uint32) rest.Code {
		r := request(key, challenge, pow)
		target := poet.PowParams{Challenge: pow.Challenge, Difficulty: pow.Difficulty + extraBits}
		for poet.PowBits(pow, r.Pubkey, r.Challenge, r.Nonce) != target.Difficulty {
			r.Nonce, _ = poet.SolvePow(target, r.Pubkey, r.Challenge, r.Nonce+1, math.MaxUint32)
		}
		_, body := w.call(s, http.MethodPost, "/v1/submit", r.Body())
		return rest.CodeOf(body)
	}

	flooded := 0
	for i := range places + 1 {
		seed := [32]byte{byte(i), byte(i >> 8), 0xee}
		if submit([]*Service{first, second}[i%2], ed25519.NewKeyFromSeed(seed[:]), 9, attackersBits) == 0 {
			flooded++
		}
	}
	require.Less(t, flooded, places/8)
	require.EqualValues(t, attackersBits+1, first.registry.Load().ExtraBits())

	require.Zero(t, submit(first, veteran, 1, 0), "a key with an ATX needs no further work")
	require.Equal(t, rest.CodeOutOfRange, submit(first, newcomer, 2, 0))
	require.Zero(t, submit(first, newcomer, 2, attackersBits+1))
	challenges := append(bytes.Repeat([]byte{9}, flooded), 1, 2)
	w.check("0", w.pass(first, 0), challenges...)
}

func TestFlood_RepeatsDoNotRaiseThePrice(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.cfg.MaxMembers = 1024
	s, _ := w.start(nil)
	r := request(key(1), 1, w.pow(s))
	for range 40 {
		w.register(s, r)
	}
	require.Zero(t, s.registry.Load().ExtraBits())
}
