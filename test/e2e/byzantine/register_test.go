package byzantine

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"math"
	"net/http"
	"sync/atomic"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

const (
	// poetPlaces is the size of a round, and newKeys the number of keys that try to fill it.
	poetPlaces = 1024
	newKeys    = 1100
)

// registerNewKeys tries to fill the open round of the PoET with the least work. It returns the number of places taken.
func (a *adversary) registerNewKeys() (taken int) {
	reply, err := http.Get(a.poetURL + "/v1/pow_params")
	require.NoError(a.t, err)
	defer reply.Body.Close()
	var required struct{ PowParams poet.PowParams }
	require.NoError(a.t, json.NewDecoder(reply.Body).Decode(&required))

	var accepted atomic.Int32
	var senders errgroup.Group
	senders.SetLimit(32)
	for range newKeys {
		senders.Go(func() error {
			isAccepted, err := a.newKey().register(required.PowParams)
			if isAccepted {
				accepted.Add(1)
			}
			return err
		})
	}
	require.NoError(a.t, senders.Wait())
	return int(accepted.Load())
}

func (k key) register(pow poet.PowParams) (isAccepted bool, _ error) {
	r := rest.SubmitRequest{Pow: pow, Challenge: k.id[:], Pubkey: k.id[:], Signature: ed25519.Sign(k.private, k.id[:])}
	r.Nonce, _ = poet.SolvePow(pow, r.Pubkey, r.Challenge, 0, math.MaxUint32)
	reply, err := http.Post(k.poetURL+"/v1/submit", "application/json", bytes.NewReader(r.Body()))
	if err != nil {
		return false, err
	}
	return reply.StatusCode == http.StatusOK, reply.Body.Close()
}
