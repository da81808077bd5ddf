package workertest

import (
	"crypto/ed25519"
	"crypto/rand"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

// Farm is a node's list of workers.
type Farm struct {
	// Dir has the credentials of the worker in the node's process.
	Dir string

	t        testing.TB
	registry *enrollment.Registry
	// roles has the role of each data directory.
	roles map[string]string
}

// New returns a farm with a random CA, and without workers.
func New(t testing.TB) *Farm {
	seed := make([]byte, ed25519.SeedSize)
	_, _ = rand.Read(seed) // it never fails
	dir := t.TempDir()
	registry, err := enrollment.Open(dir, seed, time.Now)
	require.NoError(t, err)
	return &Farm{Dir: dir, t: t, registry: registry, roles: make(map[string]string)}
}

// Pair returns the data directories of two workers of a new farm.
func Pair(t testing.TB) (gpu, storage string) {
	f := New(t)
	return f.Join("gpu1", contract.GPURole), f.Join("rack1", contract.StorageRole)
}

// Join returns the data directory of a new worker, which all other workers know at once.
func (f *Farm) Join(server, role string) (dir string) {
	token, _, err := f.registry.Invite(enrollment.Worker{Server: server, Role: role})
	require.NoError(f.t, err)
	key, err := mtls.NewKey()
	require.NoError(f.t, err)
	chain, err := f.registry.Join(token, role, key.Public())
	require.NoError(f.t, err)
	dir = f.t.TempDir()
	_, err = enrollment.StoreCredentials(dir, key, mtls.EncodeCertificates(chain...))
	require.NoError(f.t, err)
	f.roles[dir] = role
	f.storePeers()
	return dir
}

// Revoke revokes a server, which all workers know at once.
func (f *Farm) Revoke(server string) {
	require.NoError(f.t, f.registry.Revoke(server))
	f.storePeers()
}

func (f *Farm) storePeers() {
	for dir, role := range f.roles {
		require.NoError(f.t, f.registry.TrustOf(role).Peers.Store(dir))
	}
}
