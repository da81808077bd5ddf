package datadir

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// The credentials of both sides of --storage-listener, in a data directory.
const (
	storageDir = "storage-workers"
	// StorageServer stays on the node.
	StorageServer = storageDir + "/node"
	// StorageLogin is copied to each storage worker. It also has the network's settings, in LoginConfig.
	StorageLogin = storageDir + "/login"
	LoginConfig  = "config.json"
)

// PrepareStorage creates StorageServer and StorageLogin once, and updates LoginConfig.
func PrepareStorage(cfg *config.Config, random io.Reader) error {
	dir := filepath.Join(cfg.Main.DataFolder, storageDir)
	_, err := os.Stat(dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = createStorage(dir, random)
	}
	if err != nil {
		return err
	}
	public, _, err := cfg.Public()
	if err != nil {
		return err
	}
	err = atomicfile.Replace(filepath.Join(cfg.Main.DataFolder, StorageLogin, LoginConfig), public, 0o644)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the login was moved to a worker
	}
	return err
}

// createStorage renames dir into place, so that a crash leaves no half of a pair.
func createStorage(dir string, random io.Reader) error {
	var seed [32]byte
	if _, err := io.ReadFull(random, seed[:]); err != nil {
		return err
	}
	server, client, err := mtls.NewPair(bus.NodeName)
	if err != nil {
		return err
	}
	temporary := dir + ".new"
	if err := os.RemoveAll(temporary); err != nil {
		return err
	}
	for name, certificates := range map[string]mtls.PEM{StorageServer: server, StorageLogin: client} {
		side := filepath.Join(temporary, filepath.Base(name))
		if err := certificates.Write(side); err != nil {
			return err
		}
		key := filepath.Join(side, contract.PostWorkerService+".nk")
		if err := atomicfile.Create(key, fmt.Appendf(nil, "%x\n", seed), 0o600); err != nil {
			return err
		}
	}
	return os.Rename(temporary, dir)
}
