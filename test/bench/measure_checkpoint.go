package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/checkpoint"
)

// measureCheckpoint has a running node write a checkpoint, and restores the node's copy into a new database.
func (r *run) measureCheckpoint(ctx context.Context) (_ string, err error) {
	if err := requireSpace(r.Dir, countATXs(r.plan.History)*checkpointBytes, "the checkpoint"); err != nil {
		return "", err
	}
	dir := r.in(nodeDir, "checkpoint")
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	s, err := r.session(ctx, nil)
	if err != nil {
		return "", err
	}
	written, err := s.writeCheckpoint(ctx)
	if err != nil {
		return "", fmt.Errorf("writing: %w", err)
	}
	r.endSession()
	restored, err := r.restoreCheckpoint(ctx, dir)
	if err != nil {
		return "", fmt.Errorf("%s; restoring: %w", written, err)
	}
	return written + "; " + restored, nil
}

func (s *session) writeCheckpoint(ctx context.Context) (string, error) {
	if _, err := s.awaitLayers(ctx, 0, 1); err != nil { // the work of the start is over
		return "", err
	}
	conn, err := dial(s.private)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeoutCause(ctx, patience, errPatience)
	defer cancel()
	before := s.memory.add()
	size := 0
	stream, err := v1.NewAdminServiceClient(conn).CheckpointStream(ctx,
		&v1.CheckpointStreamRequest{SnapshotLayer: uint32(s.run.history.Last())})
	for err == nil {
		var part *v1.CheckpointStreamResponse
		part, err = stream.Recv()
		size += len(part.GetData())
	}
	if !errors.Is(err, io.EOF) {
		return "", err
	}
	took := time.Since(before.at)
	_, peak := s.memory.since(before.at)
	return fmt.Sprintf("%s for %s, with %s more memory", durationText(took), bytesText(float64(size)),
		bytesText(peak.all-before.all)), nil
}

func (r *run) restoreCheckpoint(ctx context.Context, dir string) (_ string, err error) {
	drop := func() error {
		_, err := r.db.Exec(context.WithoutCancel(ctx), statement("drop_restored"))
		return err
	}
	defer func() { err = errors.Join(err, drop()) }()
	if err := drop(); err != nil {
		return "", err
	}
	if _, err := r.db.Exec(ctx, statement("create_restored")); err != nil {
		return "", err
	}
	admin := r.server.URL("restored")
	url, err := store.WithoutUser(admin)
	if err := errors.Join(err, store.Migrate(ctx, admin, node.Schemas()...)); err != nil {
		return "", err
	}
	l, err := listen(ctx)
	if err != nil {
		return "", err
	}
	tasks, ctx := actor.NewGroup(ctx)
	defer tasks.Stop()
	var memory meter
	tasks.Spawn(func() { memory.run(ctx) })
	tasks.Go(func() error { return serveHTTP(ctx, l, serveOnce(dir)) })
	before := memory.add()
	last := r.history.Last()
	err = r.recover(ctx, "--database", url, "--database-admin", admin, "--recovery-layer", (last + 1).String(),
		"--recovery-uri", "http://"+l.Addr().String()+"/"+checkpoint.Name(last))
	took := time.Since(before.at)
	_, peak := memory.since(before.at)
	return fmt.Sprintf("%s, with %s of memory", durationText(took), bytesText(peak.all)), err
}

// serveOnce serves a file of a directory, and then removes the directory. A restore builds its indexes after it has
// read the file, so the disk needs no free space for both.
func serveOnce(dir string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		http.FileServer(http.Dir(dir)).ServeHTTP(w, r)
		_ = os.RemoveAll(dir) // measureCheckpoint reports a failure
	}
}

// recover runs a process until it has restored a checkpoint. After that it would miss NATS.
func (r *run) recover(ctx context.Context, args ...string) error {
	running, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	args = append(append(runCommand(r.in), "--target", contract.StateService), args...)
	p := r.spawn(running, "recovery", fail, args...)
	defer p.stop()
	return poll(ctx, func() (bool, error) {
		if err := context.Cause(running); p.logged("checkpoint restored") == 0 {
			return false, err
		}
		return true, nil
	})
}
