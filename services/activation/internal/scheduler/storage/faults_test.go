package storage

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/post"
)

// A task that waited for the disk would delete the data long after the request has failed.
func TestDelete_RefusesDataOnAnUnmountedDisk(t *testing.T) {
	q := queue(t, Config{})
	q.announce(t, "w", "a", data(1))
	_, err := q.db.Exec(t.Context(), "UPDATE disks SET present = false")
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	require.ErrorIs(t, (&Provider{Controller: q.Controller, Now: q.clock.Now}).Delete(ctx, node(1)), ErrAbsent)
	q.announce(t, "w", "a", data(1))
	require.Nil(t, q.takeOne(t, "w", "w", contract.PostDelete))
}

var errBroken = errors.New("out of memory")

type brokenVerifier struct{ fakeVerifier }

func (brokenVerifier) VerifyNonce(*post.NonceClaim) error { return errBroken }

func TestVerify_InternalErrorDoesNotCountAgainstTheWorker(t *testing.T) {
	q := queue(t, Config{})
	q.announce(t, "w", "a", data(1))
	q.submit(t, contract.PostProve, challenge(1))
	result := done(q.takeOne(t, "w", "w", contract.PostProve), proofOf(data(1), 1))
	q.verifier = brokenVerifier{}
	require.ErrorIs(t, q.Finish(t.Context(), result), errBroken)
	_, err := q.Announce(t.Context(), announcement{
		Worker: worker("w"), Disk: "w", Place: "a", Copies: copiesOf(data(1), data(2)),
	})
	require.ErrorIs(t, err, errBroken)
	require.Zero(t, q.invalid(contract.PostProve)+q.invalid(contract.PostInit))
	q.verifier = fakeVerifier{}
	require.NoError(t, q.Finish(t.Context(), result))
}
