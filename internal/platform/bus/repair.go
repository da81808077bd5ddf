package bus

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

const (
	// repairInterval and repairMax are the shortest and longest pause between restarts.
	repairInterval = time.Second
	repairMax      = 30 * time.Second
	// repairSpace is the free disk space in bytes that a restart requires.
	repairSpace = 1 << 20
)

// repair restarts JetStream after a failed write, when the disk is writable again: JetStream
// rejects all writes after the first failure. Clients stay connected; their consumers resume.
func (s *Server) repair(ctx context.Context) error {
	backoff := actor.Backoff{Initial: repairInterval, Max: repairMax}
	var err error // of the last restart, which may have left JetStream running without its streams
	for restarts := 0; actor.Sleep(ctx, backoff.Longest(restarts+1)) == nil; {
		cause := s.writeError()
		if cause == "" && err == nil {
			restarts = 0
			_ = s.refused.Sleep(ctx, repairMax) // the loop checks ctx
			continue
		}
		if !writable(s.storeDir) {
			continue
		}
		err = s.restartStreams()
		s.log.Warn("streams restarted after a failed write", "cause", cause, telemetry.KeyErr, err)
		// The restart has invalidated the running consumers and followers. Once stopped, they subscribe again.
		s.readers.call()
		restarts++
	}
	return nil
}

// afterRestart has stop called when JetStream was restarted, until cancel is called. The server may be nil.
func (s *Server) afterRestart(stop func()) (cancel func()) {
	if s == nil {
		return func() {}
	}
	return s.readers.add(stop)
}

// writeError returns why JetStream cannot write; empty if it can.
func (s *Server) writeError() string {
	// The server's own check covers only the streams whose directories it finds.
	for _, stream := range contract.Streams(1) {
		_, err := os.Stat(streamDir(s.storeDir, stream.Name))
		if stream.Storage == jetstream.FileStorage && errors.Is(err, os.ErrNotExist) {
			return err.Error()
		}
	}
	for _, e := range s.ns.Healthz(&natsd.HealthzOptions{Details: true}).Errors {
		if e.Type == natsd.HealthzErrorJetStream || strings.Contains(e.Error, "write error") {
			return e.Error
		}
	}
	return ""
}

func (s *Server) restartStreams() error {
	if err := s.ns.ShutdownJetStream(); err != nil {
		return err
	}
	if err := s.ns.EnableJetStream(&natsd.JetStreamConfig{StoreDir: s.storeDir}); err != nil {
		return err
	}
	return s.makeStreams() // streams in memory are lost
}

// writable reports whether repairSpace can be written to a directory.
func writable(dir string) bool {
	_ = os.Mkdir(dir, 0o700) // it may have been deleted
	f, err := os.CreateTemp(dir, "room-")
	if err != nil {
		return false
	}
	_, err = f.Write(make([]byte, repairSpace))
	return errors.Join(err, f.Sync(), f.Close(), os.Remove(f.Name())) == nil
}

// dropConsumers removes the consumers of an embedded server that is stopped, because one damaged file of a consumer
// prevents its creation for good. Nothing is lost: a work queue has only the messages that are not acknowledged, and
// followers have their own cursors. Other servers keep theirs, since running clients would take seconds to notice.
func dropConsumers(storeDir string) (err error) {
	for _, stream := range contract.Streams(1) {
		err = errors.Join(err, os.RemoveAll(filepath.Join(streamDir(storeDir, stream.Name), "obs")))
	}
	return err
}

func streamDir(storeDir, name string) string {
	return filepath.Join(storeDir, natsd.JetStreamStoreDir, natsd.DEFAULT_GLOBAL_ACCOUNT, "streams", name)
}
