package proving

import (
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/internal/post/workerport"
	"github.com/smeshery/smeshery/internal/post/workqueue"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	postworker "github.com/smeshery/smeshery/services/post-worker"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// Environment variables of a worker process, which a test kills.
const (
	workerNode = "SMESHERY_TEST_WORKER_NODE"
	workerDir  = "SMESHERY_TEST_WORKER_DIR"
	// workerCerts is the directory with its credentials.
	workerCerts = "SMESHERY_TEST_WORKER_CERTS"
)

// smallPost returns a network with small PoST data.
func smallPost() network.Params {
	p := network.Fastnet()
	p.Post.LabelsPerUnit, p.Post.ScryptN = 1024, 2
	return p
}

// slow computes labels slowly, so that a worker can be killed during initialization.
type slow struct {
	post.Engine
	gate <-chan time.Time
}

func (s *slow) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	<-s.gate
	return s.Engine.Labels(job, out)
}

func worker(queue workqueue.Queue, dir string, pause time.Duration) (*postworker.Service, error) {
	deps := postworker.Deps{Queue: queue, Log: slog.New(slog.DiscardHandler)}
	if pause > 0 {
		deps.Engine = func() post.Engine { return &slow{cpu.New(1), time.Tick(pause)} }
	}
	return postworker.New(postworker.Config{
		Network: smallPost(), Disks: []settings.Disk{{Path: dir, Create: true}}, Batch: 64, MaxFileSize: 4096,
		Proving: settings.Proving{Threads: 1}, Storage: settings.Storage{AllowSystemDisk: true},
		Heartbeat: 50 * time.Millisecond, Poll: 50 * time.Millisecond, Retry: 100 * time.Millisecond, Place: "rack",
	}, deps)
}

// TestBeAWorker is the worker process; it is skipped without the environment variables.
func TestBeAWorker(t *testing.T) {
	node := os.Getenv(workerNode)
	if node == "" {
		return
	}
	w, err := worker(workerport.NewClient(node, os.Getenv(workerCerts)), os.Getenv(workerDir), 20*time.Millisecond)
	require.NoError(t, err)
	require.NoError(t, w.Run(t.Context()))
}

// TestPostWorkerKilled kills a worker during initialization. Another one resumes with the existing
// files, and returns a valid proof.
func TestPostWorkerKilled(t *testing.T) {
	needs.Suite(t)
	params := smallPost()
	nats := harness.StartNATS(t, nil)
	conn := nats.As(contract.ActivationService)
	url := storetest.URL(t, activation.Schema())
	clock := storetest.Clock(t, url)
	db := storetest.Open(t, url, "activation")
	queue := workqueue.NewLocal()
	act, err := activation.New(activation.Config{
		Network: params, Seed: []byte("seed"), Process: lease.Process{LeaseClock: clock},
		WorkerListener: activation.WorkerListener{Address: "127.0.0.1:0", Dir: t.TempDir()},
	}, activation.Deps{DB: db, Bus: conn, Log: slog.New(slog.DiscardHandler), Now: clock.Now, Queue: queue})
	require.NoError(t, err)
	harness.RunService(t, act)

	invitation, err := bus.Request(t.Context(), nats.As(contract.APIService), contract.InviteWorker(),
		contract.InviteRequest{Name: "rack", Role: contract.StorageRole})
	require.NoError(t, err)
	token, err := enrollment.ParseToken(invitation.Token)
	require.NoError(t, err)
	dir, certs := t.TempDir(), t.TempDir()
	_, err = workerport.Join(t.Context(), invitation.Address, token, contract.StorageRole, certs)
	require.NoError(t, err)
	cmd := exec.Command(os.Args[0], "-test.run=^TestBeAWorker$")
	cmd.Env = append(os.Environ(), workerNode+"="+invitation.Address, workerCerts+"="+certs, workerDir+"="+dir)
	victim := harness.Start(t, cmd)

	id, units := wire.NodeID{1, 2, 3}, params.Post.MaxNumUnits
	initialization := addTask(t, db, contract.PostInit, id,
		&contract.PostInitInput{Commitment: wire.ATXID{9}, Units: units})
	first := filepath.Join(dir, id.String(), postdata.FileName(1))
	require.Eventually(t, func() bool { _, err := os.Stat(first); return err == nil }, 60*time.Second, time.Millisecond)
	require.NoError(t, victim.Kill())
	done := func(kind contract.TaskKind, input protobuf.Message) []byte {
		return resultOf(t, db, addTask(t, db, kind, id, input))
	}
	var state contract.TaskState
	require.NoError(t, db.QueryRow(t.Context(), "SELECT state FROM tasks WHERE id = $1", initialization).Scan(&state))
	require.EqualValues(t, contract.TaskStateRunning, state)

	w, err := worker(queue, dir, 0)
	require.NoError(t, err)
	harness.RunService(t, w)
	clock.ElapseUntil(t, time.Second, func() bool {
		const takenOver = "SELECT FROM tasks WHERE id = $1 AND attempts > 1"
		return db.QueryRow(t.Context(), takenOver, initialization).Scan() == nil
	})
	var data contract.PostData
	require.NoError(t, protobuf.Unmarshal(resultOf(t, db, initialization), &data))
	require.Equal(t, units, data.Units)
	check := postdata.CheckConfig{Scrypt: post.Scrypt{N: uint64(params.Post.ScryptN), R: 1, P: 1}, Percent: 100}
	require.NoError(t, postdata.Check(t.Context(), postdata.At(filepath.Join(dir, id.String())), check))

	challenge := wire.Hash32{7}
	var proof contract.PostProveResult
	require.NoError(t,
		protobuf.Unmarshal(done(contract.PostProve, &contract.PostProveInput{Challenge: challenge}), &proof))
	pow := randomx.NewLazy(randomx.Config{Key: []byte(post.PowKey), VMs: 1}, time.Minute)
	defer pow.Close()
	verifier, err := post.NewVerifier(post.Params{
		MinNumUnits: params.Post.MinNumUnits,
		MaxNumUnits: params.Post.MaxNumUnits, LabelsPerUnit: params.Post.LabelsPerUnit,
		K1: params.Post.K1, K2: params.Post.K2, K3: params.Post.K3,
		PowDifficulty: params.Post.PowDifficulty, Scrypt: check.Scrypt,
	}, pow, 1)
	require.NoError(t, err)
	require.NoError(t, verifier.Verify(&post.Task{
		Proof:  post.Proof{Nonce: proof.Post.Nonce, Indices: proof.Post.Indices, Pow: proof.Post.Pow},
		Select: post.All(), Statement: post.Statement{
			NodeID: id, CommitmentATX: data.Commitment, Challenge: challenge, NumUnits: units,
		},
	}))
	require.NoError(t, verifier.VerifyNonce(&post.NonceClaim{
		NodeID: id, CommitmentATX: data.Commitment, NumUnits: units,
		LabelsPerUnit: data.LabelsPerUnit, Nonce: *data.Nonce,
	}))
	puzzle := &contract.K2PowInput{Group: 3, Challenge: [8]byte{1}, Difficulty: params.Post.PowDifficulty}
	solved := new(contract.K2PowResult)
	require.NoError(t, protobuf.Unmarshal(done(contract.K2Pow, puzzle), solved))
	ok, err := (&post.PowTask{Group: 3, Challenge: puzzle.Challenge, NodeID: id, Difficulty: puzzle.Difficulty}).Check(
		pow, solved.Pow)
	require.NoError(t, err)
	require.True(t, ok)
}
