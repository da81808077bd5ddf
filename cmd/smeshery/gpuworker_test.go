package main_test

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/workertest"
)

type gpuWorker struct {
	*exec.Cmd
	address, admin string
}

var addressField = regexp.MustCompile(`address=(\S+)`)

// startGPUWorker starts a GPU worker on the OpenCL device of PoCL. Its node is down.
func startGPUWorker(t *testing.T, certs string) gpuWorker {
	w := gpuWorker{Cmd: exec.Command("smeshery", "run", "gpu-worker", "127.0.0.1:1", "--data-dir", certs,
		"--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0")}
	stderr, err := w.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, w.Start())
	t.Cleanup(func() { w.Process.Kill(); w.Wait() })
	for lines := bufio.NewScanner(stderr); w.address == "" && lines.Scan(); {
		t.Log(lines.Text())
		if found := addressField.FindStringSubmatch(lines.Text()); found != nil && w.admin == "" {
			w.admin = found[1]
		} else if found != nil {
			w.address = found[1]
		}
	}
	require.NotEmpty(t, w.address)
	return w
}

func (w gpuWorker) get(t *testing.T, path string) string {
	response, err := http.Get("http://" + w.admin + path)
	require.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, response.StatusCode, string(body))
	return string(body)
}

// killedInARange returns another address of a worker. The worker is killed while it sends its first range there, which
// is longer than a handshake.
func (w gpuWorker) killedInARange(t *testing.T) (address string, killed <-chan struct{}) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	done := make(chan struct{}, 1)
	relay := func(client net.Conn) {
		defer client.Close()
		server, err := net.Dial("tcp", w.address)
		if err != nil {
			return
		}
		go func() { io.Copy(server, client); server.Close() }()
		if _, err := io.CopyN(client, server, 12<<10); err == nil && w.Process.Kill() == nil {
			select {
			case done <- struct{}{}:
			default:
			}
		}
	}
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			go relay(client)
		}
	}()
	return l.Addr().String(), done
}

func TestGPUWorker_InitializesLikeALocalRun(t *testing.T) {
	needs.OpenCL(t)
	dir := t.TempDir()
	worker, storage := workertest.Pair(t)
	initialize := func(name string, more ...string) *exec.Cmd {
		id := strings.Repeat("ab", 32)
		return exec.CommandContext(t.Context(), "smeshery", append([]string{
			"post", "init", "--dir", filepath.Join(dir, name), "--id", id, "--commitment", id, "--yes",
			"--scrypt-n", "2", "--labels-per-unit", "10000", "--num-units", "4", "--max-file-size", "262144",
		}, more...)...)
	}
	require.NoError(t, initialize("local").Run())

	doomed, survivor := startGPUWorker(t, worker), startGPUWorker(t, worker)
	text, err := initialize("refused", "--remote", survivor.address, "--certs", worker).CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(text), "no GPU worker accepts connections")
	require.NoDirExists(t, filepath.Join(dir, "refused"))

	// The survivor is paused, so that it cannot compute all labels before the other has a range.
	require.NoError(t, survivor.Process.Signal(syscall.SIGSTOP))
	address, killed := doomed.killedInARange(t)
	remote := initialize("remote", "--remote", address+","+survivor.address, "--certs", storage)
	var stderr strings.Builder
	remote.Stderr = &stderr
	require.NoError(t, remote.Start())
	<-killed
	require.NoError(t, survivor.Process.Signal(syscall.SIGCONT))
	require.NoError(t, remote.Wait(), &stderr)
	require.Contains(t, stderr.String(), `"GPU worker dropped" worker=`+address)
	for _, name := range []string{"postdata_0.bin", "postdata_1.bin", "postdata_2.bin", "postdata_metadata.json"} {
		expected, err := os.ReadFile(filepath.Join(dir, "local", name))
		require.NoError(t, err)
		got, err := os.ReadFile(filepath.Join(dir, "remote", name))
		require.NoError(t, err)
		require.Equal(t, expected, got, name)
	}

	survivor.get(t, "/healthz")
	require.Regexp(t, `smeshery_gpu_worker_labels_total\{device="0"\} \d{5}`, survivor.get(t, "/metrics"))
	require.NoError(t, survivor.Process.Signal(syscall.SIGTERM))
	require.NoError(t, survivor.Wait())
}
