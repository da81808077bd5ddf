package process

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestProcess_RestartsAfterExit(t *testing.T) {
	p := &Process{
		Name: "sleeper", Path: "/bin/sh",
		Args: []string{"-c", "echo begins; exec sleep 600"}, Log: filepath.Join(t.TempDir(), "sleeper.log"),
	}
	ctx, cancel := context.WithCancel(t.Context())
	notified := make(chan string, 8)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		p.Supervise(ctx, func(format string, args ...any) { notified <- fmt.Sprintf(format, args...) })
	}()
	begins := func() int {
		raw, _ := os.ReadFile(p.Log)
		return strings.Count(string(raw), "begins")
	}
	require.Eventually(t, func() bool { return p.PID() != 0 && begins() == 1 }, 10*time.Second, 10*time.Millisecond)
	first := p.PID()
	require.NoError(t, syscall.Kill(first, syscall.SIGKILL))
	require.Contains(t, <-notified, "sleeper exited (signal: killed)")
	require.Eventually(t, func() bool { return p.PID() != 0 && p.PID() != first && begins() == 2 }, 10*time.Second,
		10*time.Millisecond)
	last := p.PID()
	cancel()
	<-ended
	require.Zero(t, p.PID())
	require.ErrorIs(t, syscall.Kill(last, 0), syscall.ESRCH)
}
