package diskwatch_test

import (
	"context"
	"os"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
)

const timeout = diskwatch.DefaultTimeout

// call runs work whose one system call takes some time, and returns how long the caller waited.
func call(ctx context.Context, dir string, takes time.Duration) (time.Duration, error) {
	began := time.Now()
	_, err := diskwatch.Run(ctx, dir, timeout, func(context.Context) (int, error) {
		defer diskwatch.Call(dir)()
		time.Sleep(takes)
		return 0, nil
	})
	return time.Since(began), err
}

func TestRun_HungDirectoryGetsNoWorkUntilItReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		waited, err := call(t.Context(), "/mnt/disk1", time.Hour)
		require.ErrorIs(t, err, diskwatch.ErrHung)
		require.Equal(t, timeout, waited)
		for _, dir := range []string{"/mnt/disk1/", "/mnt/disk1/identity"} {
			waited, err = call(t.Context(), dir, 2*time.Hour)
			require.EqualError(t, err, "/mnt/disk1: the disk does not respond")
			require.Zero(t, waited)
		}
		for _, dir := range []string{"/mnt", "/mnt/disk10", "/mnt/disk2"} {
			_, err = call(t.Context(), dir, timeout-time.Second)
			require.NoError(t, err, dir)
		}
		time.Sleep(time.Hour)
		_, err = call(t.Context(), "/mnt/disk1", 0)
		require.NoError(t, err)
	})
}

func TestRun_CountsOnlySystemCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got, err := diskwatch.Run(t.Context(), "/mnt/disk1", timeout, func(context.Context) (int, error) {
			diskwatch.Call("/mnt/disk1")()
			time.Sleep(10 * timeout)
			return 7, nil
		})
		require.NoError(t, err)
		require.Equal(t, 7, got)
	})
}

func TestRun_StopsWithinASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		waited, err := call(ctx, "/mnt/disk1", time.Minute)
		require.ErrorIs(t, err, diskwatch.ErrHung)
		require.Equal(t, time.Second, waited)
		time.Sleep(time.Minute)
	})
}

// A worker begins all proofs of a gap at once. If each Run looked at each slow call, they would use all cores, and so
// keep the calls slow. This test would then take hours.
func TestRun_ThousandsWaitForOneSlowDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var runs sync.WaitGroup
		for range 2000 {
			runs.Go(func() {
				_, err := call(t.Context(), "/mnt/disk1", timeout/2)
				assert.NoError(t, err)
			})
		}
		runs.Wait()
	})
}

// Reads that succeed do not excuse a call that hangs, as on a dead branch of a pool of disks.
func TestRun_FastReadsGiveNoPatience(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reader sync.WaitGroup
		reader.Go(func() {
			for range 100 {
				done := diskwatch.Read("/mnt/disk1/a")
				time.Sleep(110 * time.Millisecond)
				done()
			}
		})
		waited, err := call(t.Context(), "/mnt/disk1/b", 2*timeout)
		require.ErrorIs(t, err, diskwatch.ErrHung)
		require.Equal(t, timeout, waited)
		reader.Wait()
		time.Sleep(2 * timeout)
	})
}

// The calls of a mount that was detached with umount -l still hang.
func TestRun_UsesNewMountAtOnce(t *testing.T) {
	needs.Root(t)
	dir := t.TempDir()
	var lists sync.WaitGroup
	t.Cleanup(lists.Wait) // a call with the real time would hide those of a later test with a virtual clock
	list := func() error {
		_, err := diskwatch.Run(t.Context(), dir, 2*time.Second, func(context.Context) ([]os.DirEntry, error) {
			lists.Add(1)
			defer lists.Done()
			defer diskwatch.Call(dir)()
			return os.ReadDir(dir)
		})
		return err
	}
	detach := smalldisk.Hang(t, dir)
	require.ErrorIs(t, list(), diskwatch.ErrHung)
	detach()
	require.NoError(t, list())
}

func TestRun_WaitsForABadSectorButNotForEver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		read := func(takes time.Duration) (late bool, _ error) {
			return diskwatch.Run(t.Context(), "/mnt/disk1/a", timeout, func(context.Context) (bool, error) {
				done := diskwatch.Read("/mnt/disk1/a")
				defer diskwatch.Call("/mnt/disk1/a")() // it waits behind the read
				time.Sleep(takes)
				return done(), nil
			})
		}
		for _, takes := range []time.Duration{timeout / 2, 3 * time.Minute} {
			late, err := read(takes)
			require.NoError(t, err)
			require.Equal(t, takes > timeout, late)
		}
		_, err := read(5 * time.Minute)
		require.ErrorIs(t, err, diskwatch.ErrHung)
		time.Sleep(time.Hour)

		for _, dir := range []string{"/mnt/disk1", "/mnt/disk1/b"} {
			done, late := diskwatch.Read("/mnt/disk1/a"), make(chan bool, 1)
			time.AfterFunc(time.Minute, func() { late <- done() })
			time.Sleep(time.Second)
			_, err = call(t.Context(), "/proc", timeout+time.Second)
			require.Equal(t, runtime.GOOS == "linux", err != nil, "another file system has one timeout")
			_, err = call(t.Context(), dir, time.Minute)
			require.NoError(t, err, "it waits behind the read")
			require.True(t, <-late, "also without a Run")
		}
	})
}
