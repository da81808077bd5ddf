package activation

import (
	"context"
	"net/http"
	"sync"
	"testing"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets/poetstest"
)

// easyPow finds every proof of work valid.
type easyPow struct{}

// Hash implements post.PowHasher.
func (easyPow) Hash([]byte) ([32]byte, error) { return [32]byte{}, nil }

// Solve implements postdata.PowSolver.
func (easyPow) Solve(context.Context, post.PowTask) (uint64, error) { return 7, nil }

// postService is a machine with an identity's data, on which a post-service may run (spec 02
// §14.5).
type postService struct {
	dir    string
	params post.Params
	meta   *pb.Metadata
	stop   func()

	mu sync.Mutex
	// held delays proofs.
	held  bool
	asked int
}

func newPostService(
	t *testing.T, id wire.NodeID, commitment wire.ATXID, params post.Params, units uint32,
) *postService {
	p := &postService{dir: t.TempDir(), params: params, stop: func() {}}
	session, err := postdata.Open(postdata.Options{
		Dir: postdata.At(p.dir), NodeID: id, CommitmentATX: commitment, NumUnits: units,
		MaxFileSize: 1 << 20, BatchSize: 128,
		Params: params, Engine: cpu.New(1),
	})
	require.NoError(t, err)
	require.NoError(t, session.Run(t.Context()))
	m := session.Metadata()
	p.meta = &pb.Metadata{
		NodeId: id[:], CommitmentAtxId: m.CommitmentATX[:], Nonce: m.Nonce,
		NumUnits: m.NumUnits, LabelsPerUnit: m.LabelsPerUnit,
	}
	return p
}

// run dials a node until it is stopped.
func (p *postService) run(t *testing.T, address string) {
	ctx, cancel := context.WithCancel(context.Background())
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	var group sync.WaitGroup
	group.Go(func() {
		for ctx.Err() == nil {
			if stream, err := pb.NewPostServiceClient(conn).Register(ctx, grpc.WaitForReady(true)); err == nil {
				p.serve(ctx, stream)
			}
		}
	})
	p.stop = sync.OnceFunc(func() { cancel(); group.Wait(); _ = conn.Close() })
	t.Cleanup(p.stop)
}

func (p *postService) serve(ctx context.Context, stream pb.PostService_RegisterClient) {
	for {
		r, err := stream.Recv()
		if err != nil {
			return
		}
		reply := &pb.ServiceResponse{Kind: &pb.ServiceResponse_Metadata{Metadata: &pb.MetadataResponse{Meta: p.meta}}}
		if r.GetGenProof() != nil {
			reply.Kind = &pb.ServiceResponse_GenProof{GenProof: p.prove(ctx, r.GetGenProof().GetChallenge())}
		}
		if stream.Send(reply) != nil {
			return
		}
	}
}

func (p *postService) prove(ctx context.Context, challenge []byte) *pb.GenProofResponse {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.asked++
	if p.held {
		return &pb.GenProofResponse{Status: pb.GenProofStatus_GEN_PROOF_STATUS_OK}
	}
	made, _, err := postdata.Prove(ctx, postdata.At(p.dir), wire.Hash32(challenge), postdata.ProveConfig{
		Params: p.params, Nonces: 32, Threads: 1, Solver: easyPow{},
	})
	if err != nil {
		return &pb.GenProofResponse{Status: pb.GenProofStatus_GEN_PROOF_STATUS_ERROR}
	}
	return &pb.GenProofResponse{
		Status:   pb.GenProofStatus_GEN_PROOF_STATUS_OK,
		Proof:    &pb.Proof{Nonce: made.Nonce, Indices: made.Indices, Pow: made.Pow},
		Metadata: &pb.ProofMetadata{Challenge: challenge, Meta: p.meta},
	}
}

func (p *postService) hold(on bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.held, p.asked = on, 0
}

// farm is a node whose identities have their data on other machines.
type farm struct {
	*world
	t        *testing.T
	params   network.Params
	setup    func(*setup)
	services []*postService
}

// restart restarts the node with its state.
func (f *farm) restart() {
	if f.world != nil {
		f.stop()
		_, err := f.db.Exec(f.t.Context(), "DELETE FROM steps") // earlier steps must not move the clock
		require.NoError(f.t, err)
	}
	f.world = start(f.t, f.params, f.setup)
}

// connect restarts the post-services; held ones delay their proofs.
func (f *farm) connect(held bool) {
	f.disconnect()
	for _, p := range f.services {
		p.hold(held)
		p.run(f.t, f.scheduler.PostAddr("post").String())
	}
	if held {
		f.eventually(func() bool {
			for _, p := range f.services {
				p.mu.Lock()
				asked := p.asked
				p.mu.Unlock()
				if asked < 2 {
					return false
				}
			}
			return true
		})
	}
}

func (f *farm) disconnect() {
	for _, p := range f.services {
		p.stop()
	}
}

func (f *farm) eventually(done func() bool) {
	f.t.Helper()
	require.Eventually(f.t, done, 30*time.Second, 2*time.Millisecond)
}

// reach moves the clock, while all identities wait for it, until they are at a step.
func (f *farm) reach(step read.Step) {
	f.t.Helper()
	f.eventually(func() bool {
		steps, err := read.Steps(f.t.Context(), f.db)
		require.NoError(f.t, err)
		now, there := f.clock.Now(), 0
		next := now.Add(time.Hour)
		for _, s := range steps {
			at := now
			switch {
			case s.Step == step:
				there++
				continue
			case s.Message != "":
				at = now.Add(100 * time.Millisecond) // it may be working again
			case s.Step != read.StepWaitWindow && s.Step != read.StepWaitPoet && s.Step != read.StepWaitPublish:
			case now.After(s.Until.Add(time.Second)):
				// Its timer has fired. It is fetching the PoET proof, or has not stored its next step yet.
			case s.Until.After(now):
				at = s.Until
			default:
				at = now.Add(20 * time.Millisecond)
			}
			if at.Before(next) {
				next = at
			}
		}
		if there < len(f.services) && len(steps) == len(f.services) && next.After(now) {
			f.clock.Set(next)
		}
		return there == len(f.services)
	})
}

// Identities whose keys are not local.key wait for their post-services and use their data. Either
// side may be restarted at any time, and the node requires a post-service only when there is
// something to prove.
func TestPostServices_RestartsOfBothSides(t *testing.T) {
	needs.Time(t)
	n := network.Fastnet()
	n.Genesis.Time = time.Unix(1_700_000_000, 0).UTC()
	n.Poet.CycleGap += 10 * time.Second // to wait before publishing
	dir, keys := identities(t, 3)
	clock := clocktest.At(n.Genesis.Time)
	poet := poetstest.Start(t, clock, &n, 300)
	url := storetest.URL(t, Schema())
	f := &farm{t: t, params: n, setup: func(s *setup) {
		s.url, s.clock, s.deps.Pow = url, clock, easyPow{}
		s.config.Identities, s.config.Coinbase, s.config.ExclusiveID = dir, wire.Address{1}, "one"
		s.config.Schedules = schedule.Only(&n, poet.URL)
		s.config.PostServices = plainListener
		s.config.InitKeys = keyfile.Patterns{keyfile.LocalName}
	}}
	for _, k := range keys {
		f.services = append(f.services,
			newPostService(t, k.NodeID(), n.Genesis.GoldenATX(), atx.PostParams(&n), 3))
	}

	f.restart()
	f.reach(read.StepWaitData)
	f.restart()
	f.reach(read.StepWaitData)
	steps, err := read.Steps(t.Context(), f.db)
	require.NoError(t, err)
	require.True(t, steps[0].Step.Proving(), "so that orchestrators start the post-service")
	require.Equal(t, "post-service not connected", steps[0].Data())

	f.connect(true)
	f.reach(read.StepInitialPost)
	f.connect(true)
	f.restart()
	f.connect(false)
	f.reach(read.StepWaitWindow)

	// Until the next proof, no post-service is needed. The PoET accepts registrations, but
	// its replies are lost.
	f.disconnect()
	f.restart()
	poet.Tamper(func(r *http.Request, out *rest.Response) {
		if r.Method == http.MethodPost {
			*out = rest.Response{Status: http.StatusServiceUnavailable}
		}
	})
	f.reach(read.StepRegister)
	f.restart()
	poet.Tamper(nil)
	f.reach(read.StepWaitPoet)
	f.restart()
	f.reach(read.StepWaitPoet)
	f.reach(read.StepWaitData)
	f.restart()
	f.connect(true)
	f.reach(read.StepProve)
	f.restart()
	f.connect(false)
	f.reach(read.StepWaitPublish)
	f.disconnect()
	f.restart()
	f.reach(read.StepWaitWindow)

	rows, err := f.db.Query(t.Context(),
		"SELECT node_id, effective_units, commitment, vrf_nonce FROM atxs WHERE publish_epoch = 1")
	require.NoError(t, err)
	defer rows.Close()
	found := 0
	for rows.Next() {
		var id, commitment []byte
		var units, nonce int64
		require.NoError(t, rows.Scan(&id, &units, &commitment, &nonce))
		require.EqualValues(t, 3, units)
		require.Equal(t, n.Genesis.GoldenATX(), wire.ATXID(commitment))
		for _, p := range f.services {
			if string(p.meta.GetNodeId()) == string(id) {
				require.Equal(t, p.meta.GetNonce(), uint64(nonce))
				found++
			}
		}
	}
	require.NoError(t, rows.Err())
	require.Equal(t, 3, found)
	var inits int
	require.NoError(t, f.db.QueryRow(t.Context(), "SELECT count(*) FROM tasks WHERE kind = 'PostInit'").Scan(&inits))
	require.Zero(t, inits, "no other data is initialized")
}
