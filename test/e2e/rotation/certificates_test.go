package rotation

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// certificates is a directory with ca.crt, and with the pairs that this CA has issued to a server and its clients.
type certificates string

func (c certificates) file(name string) string { return filepath.Join(string(c), name) }

// write replaces a file in one step by the contents of others.
func (c certificates) write(t *testing.T, name string, sources ...string) {
	const script = `umask 077; to=$1; shift; cat "$@" > "$to.new"; mv "$to.new" "$to"`
	harness.Shell(t, script, append([]string{c.file(name)}, sources...)...)
}

func (c certificates) copy(t *testing.T) certificates {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(string(c))))
	return certificates(dir)
}

func (c certificates) issue(t *testing.T, ca *certtest.CA) {
	for _, holder := range []string{"client", "server"} {
		cert, key := ca.Issue(t)
		c.write(t, holder+".crt", cert)
		c.write(t, holder+".key", key)
	}
	c.write(t, "client.pem", c.file("client.key"), c.file("client.crt"))
}

func (n *node) newCA(t *testing.T) *certtest.CA {
	ca := certtest.New(t)
	ca.Addresses = append(ca.Addresses, n.ServerAddresses()...)
	return ca
}

func (n *node) newCertificates(t *testing.T) certificates {
	ca := n.newCA(t)
	c := certificates(t.TempDir())
	c.write(t, "ca.crt", ca.File)
	c.issue(t, ca)
	return c
}

// replaceCA takes the guide's three steps to a CA with another key. apply returns when the servers use the files that
// have changed since a time, and login opens a new connection.
func (n *node) replaceCA(
	t *testing.T, c certificates, apply func(since time.Time), login func(certificates) error,
) {
	oldClient := c.copy(t)
	next := n.newCA(t)
	for i, change := range []func(){
		func() { c.write(t, "ca.crt", c.file("ca.crt"), next.File) },
		func() { c.issue(t, next) },
		func() { c.write(t, "ca.crt", next.File) },
	} {
		since := time.Now()
		change()
		apply(since)
		assert.NoError(t, login(c), "after step %d", i+1)
	}
	assert.ErrorContains(t, login(oldClient), "unknown authority", "the server has its old certificate")
	oldClient.write(t, "ca.crt", next.File)
	assert.Error(t, login(oldClient), "the server accepts the old client certificate")
}
