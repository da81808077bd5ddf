package statesql

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/process"
	"github.com/smeshery/smeshery/internal/testutil/ports"
)

// startTimeout is the time in which go-spacemesh must open its API on an empty directory.
const startTimeout = time.Minute

// ExportTo puts a state.sql into the data directory dir, by the steps of docs/operations/snapshots.md: the program
// creates an empty file in a directory of its own, fill fills that file, and the file moves to dir.
// After a failure that directory stays, with the program's log.
func ExportTo(ctx context.Context, program, dir string, fill func(path string) error) error {
	empty, err := os.MkdirTemp(dir, "empty-")
	if err != nil {
		return err
	}
	if err := createState(ctx, program, empty); err != nil {
		return err
	}
	file := filepath.Join(empty, gospacemesh.StateFile)
	if err := fill(file); err != nil {
		return err
	}
	if err := os.Rename(file, filepath.Join(dir, gospacemesh.StateFile)); err != nil {
		return err
	}
	return os.RemoveAll(empty)
}

// createState runs the program in a network of its own that begins now, until it has created its databases.
func createState(ctx context.Context, program, dir string) error {
	api, release, err := ports.Reserve(ctx)
	if err != nil {
		return err
	}
	defer release()
	p := &process.Process{Name: "go-spacemesh", Path: program, Log: filepath.Join(dir, "output.log"), Args: []string{
		"--preset", "fastnet", "--genesis-time", time.Now().UTC().Format(time.RFC3339),
		"--data-folder", dir, "--filelock", filepath.Join(dir, "lock"),
		// The guide needs no addresses, because there the program has a network namespace for itself.
		"--listen", "/ip4/127.0.0.1/tcp/0", "--grpc-public-listener", api, "--grpc-private-listener", "127.0.0.1:0",
	}}
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	running, runningCtx := actor.NewGroup(ctx)
	defer running.Stop() // it returns when the program has exited
	running.Spawn(func() {
		p.Supervise(runningCtx, func(string, ...any) { abort(errors.New("it has exited")) })
	})
	// The API opens after the migrations of the databases (spec 09 §2.2).
	if err := testnet.Await(ctx, func() error { return dial(ctx, api) }); err != nil {
		return fmt.Errorf("%s has not opened its API: %w; see %s", p.Name, context.Cause(ctx), p.Log)
	}
	return nil
}

func dial(ctx context.Context, address string) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	return conn.Close()
}
