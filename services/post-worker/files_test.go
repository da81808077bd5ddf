package postworker

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/posttest"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// untilAnnounced reads announcements until one matches.
func (w *world) untilAnnounced(t *testing.T, fits func(*contract.AnnounceRequest) bool) contract.AnnounceRequest {
	t.Helper()
	late := time.After(20 * time.Second)
	for {
		select {
		case r := <-w.queue.announced:
			if fits(&r) {
				return r
			}
		case <-late:
			require.Fail(t, "the queue was not notified")
		}
	}
}

func proves(r *contract.AnnounceRequest) bool {
	disk := summarize(r.Copies)
	return len(disk.readable) == 1 && disk.readable[0].Complete && len(disk.damaged) == 0
}

// Every file of a directory may be damaged while the worker runs, or before it starts. The reason
// names the file, nothing is written, and repaired data is used.
func TestFiles_DamageIsReportedAndRepairedDataIsUsed(t *testing.T) {
	needs.Time(t)
	metadata, first, last := post.MetadataFile, postdata.FileName(0), postdata.FileName(3)
	edit := func(change func(*post.Metadata)) func(*testing.T, string) {
		return func(t *testing.T, dir string) {
			m, err := postdata.LoadMetadata(postdata.At(dir))
			require.NoError(t, err)
			change(m)
			require.NoError(t, posttest.SaveMetadata(dir, m))
		}
	}
	truncate := func(name string, size int64) func(*testing.T, string) {
		return func(t *testing.T, dir string) { require.NoError(t, os.Truncate(filepath.Join(dir, name), size)) }
	}
	remove := func(name string) func(*testing.T, string) {
		return func(t *testing.T, dir string) { require.NoError(t, os.Remove(filepath.Join(dir, name))) }
	}
	for name, c := range map[string]struct {
		damage func(*testing.T, string)
		says   []string
	}{
		"metadata missing":           {remove(metadata), []string{"metadata file is missing"}},
		"metadata emptied":           {truncate(metadata, 0), []string{"bad metadata file"}},
		"metadata torn":              {truncate(metadata, 50), []string{"bad metadata file"}},
		"metadata of other identity": {edit(func(m *post.Metadata) { m.NodeID[3]++ }), []string{metadata, first}},
		"metadata of other ATX": {
			edit(func(m *post.Metadata) { m.CommitmentATX[3]++ }), []string{metadata, first},
		},
		"metadata of fewer units": {
			edit(func(m *post.Metadata) { m.NumUnits = 1 }), []string{"postdata_2.bin", metadata},
		},
		"metadata of more units": {
			edit(func(m *post.Metadata) { m.NumUnits = 3 }), []string{"postdata_4.bin", "missing"},
		},
		"metadata of larger files": {
			edit(func(m *post.Metadata) { m.MaxFileSize *= 2 }), []string{metadata, "postdata_2.bin"},
		},
		"metadata of another network": {
			edit(func(m *post.Metadata) { m.LabelsPerUnit /= 2 }), []string{"LabelsPerUnit"},
		},
		"metadata without a nonce": {
			edit(func(m *post.Metadata) { m.Nonce, m.NonceValue = nil, nil }), []string{"VRF nonce"},
		},
		"first file missing": {remove(first), []string{first, "missing"}},
		"last file missing":  {remove(last), []string{last, "missing"}},
		"file truncated":     {truncate(last, 1000), []string{last, "has 1000 bytes instead of 2048"}},
		"file emptied":       {truncate(first, 0), []string{first, "has 0 bytes instead of 2048"}},
		"file too long":      {truncate(last, 5000), []string{last, "size is 5000"}},
		"most files of other labels": {func(t *testing.T, dir string) {
			for k := range uint64(3) {
				require.NoError(t, os.WriteFile(filepath.Join(dir, postdata.FileName(k)), make([]byte, 2048), 0o600))
			}
		}, nil}, // noticed when the metadata changes, at a start, and by proofs
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			root := t.TempDir()
			dir := filepath.Join(root, node(1).String())
			initializeData(t, dir, node(1), wire.ATXID{1}, 2)
			whole := snapshot(t, dir)
			fast := func(c *Config, _ *Deps) { c.Scan = 5 * time.Millisecond }
			w := start(t, root, fast)
			w.untilAnnounced(t, proves)
			c.damage(t, dir)
			damaged := snapshot(t, dir)
			if c.says != nil {
				r := w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool {
					return len(summarize(r.Copies).damaged) == 1
				})
				for _, says := range append(c.says, dir) {
					require.Contains(t, summarize(r.Copies).damaged[0].reason, says)
				}
				w.give(proveTask(1, 1))
				require.Equal(t, contract.TaskFailed, (<-w.queue.finished).Outcome)
			}
			w.stop()
			w = start(t, root, fast)
			w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool {
				return len(summarize(r.Copies).damaged) == 1 && summarize(r.Copies).damaged[0].node == node(1)
			})
			require.Equal(t, damaged, snapshot(t, dir), "nothing is written")
			for name, content := range whole {
				require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
			}
			w.untilAnnounced(t, proves)
			w.give(proveTask(2, 1))
			end := <-w.queue.finished
			require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
		})
	}
}
