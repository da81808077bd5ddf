package identityset

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// farm has the filling sets a and b, and is their node. Each of its disks holds one identity.
type farm struct {
	pb.NodeServiceClient
	t          *testing.T
	controller *reconciler
	server     client.Client
	snapshot   node.Snapshot
	disks      int
	forecast   time.Duration
}

func newFarm(t *testing.T, limit int32) *farm {
	scheme := runtime.NewScheme()
	api.AddToScheme(scheme)
	require.NoError(t, corev1.AddToScheme(scheme))
	objects := fake.NewClientBuilder().WithScheme(scheme).WithStatusSubresource(new(api.IdentitySet))
	spec := api.IdentitySetSpec{Fill: true, Replicas: limit, IdentitySpec: api.IdentitySpec{Release: "node", Units: 4}}
	for _, name := range []string{"a", "b"} {
		objects.WithObjects(&api.IdentitySet{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: spec})
	}
	f := &farm{t: t, server: objects.Build(), disks: 2}
	f.snapshot = node.Snapshot{Queries: f, Named: map[string]string{}, Identities: map[string]node.Identity{}}
	f.controller = &reconciler{
		Client:   &cluster.Client{Client: f.server, Events: new(events.FakeRecorder), Release: "node"},
		uncached: f.server, cache: f.server, snapshot: func() *node.Snapshot { return &f.snapshot },
	}
	return f
}

func (f *farm) GetCapacity(context.Context, *pb.GetCapacityRequest, ...grpc.CallOption) (*pb.Capacity, error) {
	<-time.After(f.forecast)
	reply := new(pb.Capacity)
	for n := len(f.snapshot.Named); n < f.disks; n++ {
		reply.Next = append(reply.Next, fmt.Sprint("d", n))
		reply.Disks = append(reply.Disks, &pb.DiskCapacity{Place: fmt.Sprint("d", n), Identities: 1, BySpace: 4})
	}
	return reply, nil
}

func (f *farm) accept(names ...string) {
	for _, name := range names {
		f.snapshot.Named[name] = name
		f.snapshot.Identities[name] = node.Identity{Options: &pb.IdentityOptions{Units: 4}}
	}
}

// expect reconciles both sets twice, and compares the identities as NAME@PLACEMENT.
func (f *farm) expect(identities ...string) {
	f.t.Helper()
	ctx := f.t.Context()
	for _, name := range []string{"a", "b", "a", "b"} {
		var set api.IdentitySet
		require.NoError(f.t, f.server.Get(ctx, client.ObjectKey{Name: name}, &set))
		_, err := f.controller.Reconcile(ctx, &set)
		require.NoError(f.t, err)
	}
	var all api.IdentityList
	require.NoError(f.t, f.server.List(ctx, &all))
	var found []string
	for _, i := range all.Items {
		found = append(found, i.Name+"@"+i.Spec.Placement)
	}
	require.ElementsMatch(f.t, identities, found)
}

func TestFill_WaitsForTheNodeAndNeverShrinks(t *testing.T) {
	f := newFarm(t, 100)
	f.expect("a-0@d0", "a-1@d1")
	f.disks = 3
	f.accept("a-0")
	f.expect("a-0@d0", "a-1@d1")
	f.accept("a-1")
	f.expect("a-0@d0", "a-1@d1", "a-2@d2")
	f.accept("a-2")
	f.disks = 0
	f.expect("a-0@d0", "a-1@d1", "a-2@d2")
}

func TestFill_EndsAtTheLimit(t *testing.T) {
	f := newFarm(t, 1)
	f.disks = 1000
	f.expect("a-0@d0")
	f.accept("a-0")
	f.expect("a-0@d0", "b-0@d1")
}

func TestFill_RecreatesEarlierMembersOnFullDisks(t *testing.T) {
	f := newFarm(t, 100)
	f.accept("a-0", "a-7")
	f.expect("a-0@", "a-7@")
}

func (f *farm) set(name string) *api.IdentitySet {
	set := new(api.IdentitySet)
	require.NoError(f.t, f.server.Get(f.t.Context(), client.ObjectKey{Name: name}, set))
	return set
}

func TestFill_LimitsTheCountAndDeletesNothing(t *testing.T) {
	f := newFarm(t, 2)
	f.accept("a-0", "a-7", "a-10")
	f.expect("a-0@", "a-7@")
	set := f.set("a")
	set.Spec.Replicas = 0
	require.NoError(t, f.server.Update(t.Context(), set))
	f.expect("a-0@", "a-7@")
}

func TestSets_SkipRetiredKeys(t *testing.T) {
	f := newFarm(t, 2)
	fixed := f.set("b")
	fixed.Spec.Fill = false
	require.NoError(t, f.server.Update(t.Context(), fixed))
	for _, name := range []string{"a-0", "b-0"} {
		labels := map[string]string{api.LabelIdentity: name, api.LabelRetired: "true"}
		key := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name + "-key", Labels: labels}}
		require.NoError(t, f.server.Create(t.Context(), key))
	}
	f.expect("a-1@d0", "a-2@d1", "b-1@")
}

func TestFill_ReassignsAMemberWhoseDiskIsGone(t *testing.T) {
	f := newFarm(t, 2)
	f.expect("a-0@d0", "a-1@d1")
	f.accept("a-0", "a-1")
	f.snapshot.Identities["a-1"] = node.Identity{
		Options: &pb.IdentityOptions{Units: 4, Placement: "d1"}, Unplaced: "no such disk",
	}
	f.disks = 3
	f.expect("a-0@d0", "a-1@d2")
}

func TestFill_ReportsTheSpaceThatProofsLeave(t *testing.T) {
	f := newFarm(t, 100)
	_, err := f.controller.Reconcile(t.Context(), f.set("a"))
	require.NoError(t, err)
	require.EqualValues(t, 6, f.set("a").Status.FitWithMoreSchedules)
}

func TestFill_AsksASlowNodeLessOften(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t, 100)
		f.disks = 0
		f.controller.interval = time.Second
		for forecast, pause := range map[time.Duration]time.Duration{
			time.Millisecond: time.Second, time.Second: 20 * time.Second, capacityTimeout: 2 * time.Minute,
		} {
			f.forecast = forecast
			result, err := f.controller.Reconcile(t.Context(), f.set("a"))
			require.NoError(t, err)
			require.Equal(t, pause, result.RequeueAfter)
		}
	})
}

// emptyCache has not yet seen any identity.
type emptyCache struct{ client.Client }

func (emptyCache) List(context.Context, client.ObjectList, ...client.ListOption) error { return nil }

func TestFill_DistrustsTheCache(t *testing.T) {
	f := newFarm(t, 100)
	f.controller.Client.Client = emptyCache{f.server}
	f.expect("a-0@d0", "a-1@d1")
}
