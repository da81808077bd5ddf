//go:build libpost

package conformance

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/spacemeshos/post/config"
	"github.com/spacemeshos/post/initialization"
	"github.com/spacemeshos/post/proving"
	"github.com/spacemeshos/post/shared"
	"github.com/spacemeshos/post/verifying"
	"github.com/stretchr/testify/require"
	"go.uber.org/zap"
)

var (
	nodeID     = make([]byte, 32)
	commitment = append(make([]byte, 31), 7)
	scrypt     = config.ScryptParams{N: 2, R: 1, P: 1}
)

func smallConfig() config.Config {
	cfg := config.DefaultConfig()
	cfg.LabelsPerUnit = 256
	return cfg
}

// initialized returns a directory with two units in files of 128 labels, and its VRF nonce.
func initialized(t *testing.T) (string, uint64) {
	t.Helper()
	opts := config.DefaultInitOpts()
	provider := initialization.CPUProviderID()
	opts.DataDir, opts.NumUnits, opts.MaxFileSize = t.TempDir(), 2, 2048
	opts.ProviderID, opts.Scrypt, opts.ComputeBatchSize = &provider, scrypt, 100
	init, err := initialization.NewInitializer(
		initialization.WithNodeId(nodeID), initialization.WithCommitmentAtxId(commitment),
		initialization.WithConfig(smallConfig()),
		initialization.WithInitOpts(opts), initialization.WithLogger(zap.NewNop()),
	)
	require.NoError(t, err)
	require.NoError(t, init.Initialize(t.Context()))
	require.Equal(t, initialization.StatusCompleted, init.Status())
	require.EqualValues(t, 512, init.NumLabelsWritten())
	require.NotNil(t, init.Nonce())
	return opts.DataDir, *init.Nonce()
}

func prove(t *testing.T, dir string) (*shared.Proof, *shared.ProofMetadata) {
	t.Helper()
	proof, metadata, err := proving.Generate(
		t.Context(), shared.ZeroChallenge, smallConfig(), zap.NewNop(),
		proving.WithDataSource(smallConfig(), nodeID, commitment, dir), proving.WithThreads(2), proving.LightMode(),
	)
	require.NoError(t, err)
	return proof, metadata
}

func TestPost_InitializesProvesAndVerifies(t *testing.T) {
	dir, nonce := initialized(t)
	require.NoError(t, verifying.VerifyVRFNonce(&nonce, &shared.VRFNonceMetadata{
		NodeId: nodeID, CommitmentAtxId: commitment, NumUnits: 2, LabelsPerUnit: 256,
	}, verifying.WithLabelScryptParams(scrypt)))
	proof, metadata := prove(t, dir)

	v, err := verifying.NewProofVerifier(verifying.WithPowFlags(config.DefaultVerifyingPowFlags()))
	require.NoError(t, err)
	defer v.Close()
	verify := func(opts ...verifying.OptionFunc) error {
		return v.Verify(proof, metadata, smallConfig(), zap.NewNop(),
			append(opts, verifying.WithLabelScryptParams(scrypt))...)
	}
	require.NoError(t, verify(verifying.AllIndices()))
	var group sync.WaitGroup
	results := make([]error, 8)
	for i := range results {
		group.Go(func() { results[i] = verify(verifying.Subset(3, []byte{byte(i)})) })
	}
	group.Wait()
	require.NoError(t, errors.Join(results...))

	for i := range proof.Indices {
		proof.Indices[i] ^= 0xff
	}
	var invalid *verifying.ErrInvalidIndex
	require.ErrorAs(t, verify(verifying.AllIndices()), &invalid)
	require.ErrorAs(t, verify(verifying.SelectedIndex(invalid.Index)), &invalid)
	metadata.NumUnits = smallConfig().MaxNumUnits + 1
	require.Error(t, verify(verifying.AllIndices()))
}

func TestPost_SearchesALostNonce(t *testing.T) {
	dir, nonce := initialized(t)
	opts := config.DefaultInitOpts()
	opts.DataDir, opts.Scrypt = dir, scrypt
	found, _, err := initialization.SearchForNonce(t.Context(), smallConfig(), opts)
	require.NoError(t, err)
	require.Equal(t, nonce, found)
}

func TestPost_ReportsErrors(t *testing.T) {
	dir, _ := initialized(t)
	require.NoError(t, os.Remove(filepath.Join(dir, shared.InitFileName(1))))
	_, _, err := proving.Generate(
		context.Background(), shared.ZeroChallenge, smallConfig(), zap.NewNop(),
		proving.WithDataSource(smallConfig(), nodeID, commitment, dir), proving.LightMode(),
	)
	require.Error(t, err)
	_, err = initialization.Benchmark(initialization.Provider{ID: 12345})
	require.Error(t, err)
}
