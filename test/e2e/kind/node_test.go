package kind

import (
	"encoding/hex"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// node is a release of the chart.
type node struct {
	Cluster
	release string
}

// workers returns the namespace of the operator's pods.
func (n node) workers() Cluster { return n.in(n.namespace + "-" + n.release + "-workers") }

// keys returns the namespace of the operator's keys.
func (n node) keys() Cluster { return n.in(n.namespace + "-" + n.release + "-keys") }

// host returns the name of one of the node's Services, for pods of all namespaces.
func (n node) host(service string) string {
	return n.release + "-" + service + "." + n.namespace + ".svc"
}

func (n node) selector() string { return instanceLabel + "=" + n.release }

func (n node) replicas(component string) []pod {
	return n.pods("-l", n.selector()+","+componentLabel+"="+component)
}

// lastingPods leaves out the Jobs, and the workers that come and go.
func (n node) lastingPods() []pod {
	return n.relatedPods("-l", n.selector()+",!smeshery.io/pool,"+componentLabel+" notin (test,migrate)")
}

func (n node) awaitReady() {
	n.t.Helper()
	n.await("the pods of "+n.release+" are ready", func() bool { return all(n.lastingPods(), pod.isReady) })
}

func (n node) awaitHelmTest() {
	n.t.Helper()
	n.await("helm test "+n.release+" passes", func() bool {
		return n.succeeds("helm", "--namespace="+n.namespace, "test", n.release, "--timeout=2m")
	})
}

func (n node) pluginCommand(args ...string) []string {
	return append([]string{"kubectl", "smeshery", "-n", n.namespace, "--release", n.release}, args...)
}

// smeshery runs a command of the plugin that must succeed.
func (n node) smeshery(args ...string) string {
	n.t.Helper()
	out := n.run(n.pluginCommand(args...)...)
	n.t.Logf("%s", *n.lastCommand)
	return out
}

// query fills a reply with the JSON of a command. It waits while the node is unavailable.
func query[M proto.Message](n node, reply M, args ...string) M {
	n.t.Helper()
	replies := func() bool {
		out, _ := n.try(n.pluginCommand(append(args, "--json")...)...) // status also fails for a problem
		return protojson.Unmarshal([]byte(out), reply) == nil
	}
	if !replies() {
		n.await(n.release+" replies", replies)
	}
	return reply
}

func (n node) status() *pb.Status { return query(n, new(pb.Status), "status") }

func (n node) identities(flags ...string) []*pb.Identity {
	return query(n, new(pb.ListIdentitiesResponse), append([]string{"identity", "list"}, flags...)...).Identities
}

func (n node) history(id string) *pb.IdentityHistory {
	return query(n, new(pb.IdentityHistory), "identity", "info", id)
}

// disk returns nil if the node lists no such disk.
func (n node) disk(place string) *pb.Disk {
	for _, disk := range query(n, new(pb.Work), "disk", "list").Disks {
		if disk.Place == place {
			return disk
		}
	}
	return nil
}

// reports says whether the status has a problem or a notice, as a cause or as a consequence.
func (n node) reports(alert string) bool {
	matches := func(p *pb.Problem) bool { return p.Alert == alert }
	status := n.status()
	return slices.ContainsFunc(slices.Concat(status.Problems, status.Notices), func(p *pb.Problem) bool {
		return matches(p) || slices.ContainsFunc(p.Consequences, matches)
	})
}

// awaitAll waits until a condition holds for each identity that flags of `identity list` select.
func (n node) awaitAll(what string, holds func(*pb.Identity) bool, flags ...string) time.Duration {
	n.t.Helper()
	return n.await(what, func() bool {
		list := n.identities(flags...)
		*n.lastCommand = ""
		for _, i := range list {
			*n.lastCommand += fmt.Sprintln(i.Name, i.State, i.Signing, i.Note, i.Failure, i.LastAtx, i.Storage)
		}
		return all(list, holds)
	})
}

// awaitRewards waits until each identity has earned in a layer that begins after the call.
func (n node) awaitRewards(flags ...string) {
	n.t.Helper()
	now := time.Now()
	n.awaitAll("the identities of "+n.release+" earn new rewards", func(i *pb.Identity) bool {
		return i.GetLastReward().GetTime().AsTime().After(now)
	}, flags...)
}

// awaitATXs waits until each identity has published in an epoch, or later.
func (n node) awaitATXs(epoch uint32, flags ...string) {
	n.t.Helper()
	n.awaitAll(fmt.Sprint("the identities publish in epoch ", epoch), func(i *pb.Identity) bool {
		return i.GetLastAtx().GetEpoch() >= epoch
	}, flags...)
}

// awaitRegistration waits until an identity waits for the PoET, and returns its gap and the epoch of that ATX.
func (n node) awaitRegistration(id string) (gap *pb.CycleGap, epoch uint32) {
	n.t.Helper()
	const timeToAct = 8 * time.Second
	clock := n.status().Clock
	n.awaitAll("the identity has registered", func(i *pb.Identity) bool {
		gap = i.CycleGap
		return i.State == pb.IdentityState_waiting_for_poet && time.Until(gap.GetOpens().AsTime()) > timeToAct
	}, id)
	layer := gap.Closes.AsTime().Sub(clock.Genesis.AsTime()) / clock.LayerDuration.AsDuration()
	return gap, uint32(layer) / clock.LayersPerEpoch
}

// awaitProof waits for a proof of an identity that ends after a time.
func (n node) awaitProof(id string, after time.Time) (proof *pb.Proof) {
	n.t.Helper()
	n.await("the identity has a new proof", func() bool {
		for _, p := range n.history(id).Proofs {
			if p.Ended.AsTime().After(after) {
				proof = p // the oldest is last
			}
		}
		return proof != nil
	})
	return proof
}

func (n node) awaitCopiesOfKeys() {
	n.t.Helper()
	n.awaitAll("each replica of activation has all keys", func(i *pb.Identity) bool {
		return i.ReplicasWithoutKey == 0
	})
}

// leases returns how many leases a pod holds. A leader has one, and activation has one for each identity.
func (n node) leases(p pod) (held int) {
	metric := regexp.MustCompile(`(?m)^smeshery_` + p.Metadata.Labels[componentLabel] + `_lease_held\S* (\d+)`)
	n.forward(p.Metadata.Name, 9090, func(address string) {
		metrics := n.request(http.MethodGet, "http://"+address+"/metrics", "")
		if match := metric.FindStringSubmatch(metrics); match != nil {
			held, _ = strconv.Atoi(match[1])
		}
	})
	return held
}

func (n node) leader(component string) (leader pod) {
	n.t.Helper()
	n.await(component+" has a leader", func() bool {
		return slices.ContainsFunc(n.replicas(component), func(p pod) bool {
			leader = p
			return p.isReady() && n.leases(p) > 0
		})
	})
	return leader
}

// replicaOn waits until a service has a ready pod on a server.
func (n node) replicaOn(server, component string) (replica pod) {
	n.t.Helper()
	n.await(component+" has a replica on "+server, func() bool {
		return slices.ContainsFunc(n.replicas(component), func(p pod) bool {
			replica = p
			return p.isReady() && p.Spec.NodeName == server
		})
	})
	return replica
}

// list calls the method List of a service of the public API.
func (n node) list(service string, filter object, into any) {
	n.t.Helper()
	filter["limit"] = 100
	var reply string
	n.await(n.release+" replies to "+service, func() bool {
		n.forward("service/"+n.release+"-api", 9070, func(address string) {
			url := "http://" + address + "/spacemesh.v2alpha1." + service + "/List"
			reply = n.request(http.MethodPost, url, n.encode(filter))
		})
		return reply != ""
	})
	n.decode(reply, into)
}

func (n node) requireNoneMalicious(t *testing.T) {
	t.Helper()
	var reply struct{ Proofs []object }
	n.list("MalfeasanceService", object{}, &reply)
	require.Empty(t, reply.Proofs, "%s has proofs of malfeasance", n.release)
}

// publishEpochs returns the epochs of an identity's ATXs, from an epoch on.
func (n node) publishEpochs(id string, from uint32) (epochs []uint32) {
	smesher, err := hex.DecodeString(id)
	n.check(err)
	var reply struct {
		Activations []struct{ PublishEpoch uint32 }
	}
	n.list("ActivationService", object{"smesherId": [][]byte{smesher}, "startEpoch": from}, &reply)
	for _, atx := range reply.Activations {
		epochs = append(epochs, atx.PublishEpoch)
	}
	return epochs
}

// missedLayers returns the applied layers from one on in which no identity of the node has a reward.
func (n node) missedLayers(first uint32) (missed []uint32) {
	last := n.status().AppliedLayer
	n.await("the applied layers are final", func() bool { return n.status().FinalLayer >= last })
	rewarded := make(map[uint32]bool)
	for line := range strings.Lines(n.run(n.pluginCommand("reward", "export", "--json")...)) {
		var reward struct{ Layer uint32 }
		n.decode(line, &reward)
		rewarded[reward.Layer] = true
	}
	for layer := first; layer <= last; layer++ {
		if !rewarded[layer] {
			missed = append(missed, layer)
		}
	}
	n.t.Logf("of the layers %d to %d, %s has missed %v", first, last, n.release, missed)
	return missed
}

// destroy deletes the node with its three namespaces, as if the cluster were lost: no identity is retired, and the
// protections of keys and data are overridden. It accepts that parts are gone already.
func (n node) destroy() {
	n.helm("uninstall", n.release, "--ignore-not-found")
	policy := "smeshery." + n.namespace + "." + n.release + ".retain"
	n.kubectl("delete", "validatingadmissionpolicy,validatingadmissionpolicybinding", policy, "--ignore-not-found")
	n.awaitNoPods(n.selector() + "," + componentLabel + "=operator")
	resources, _ := n.try(n.kubectlCommand("get", "smeshery", "--output=name")...) // a new cluster has no such kinds
	for resource := range strings.FieldsSeq(resources) {
		n.kubectl("patch", resource, "--type=merge", `--patch={"metadata": {"finalizers": null}}`)
	}
	namespaces := []string{n.namespace, n.keys().namespace, n.workers().namespace}
	deletion := append([]string{"kubectl", "delete", "namespace", "--ignore-not-found", "--timeout=10s"}, namespaces...)
	n.await("the namespaces are deleted", func() bool {
		// Unless a namespace changes, Kubernetes looks at it again only after half of its pods' longest grace period.
		// With CloudNativePG, that is 15 minutes.
		change := "test/looked=" + time.Now().Format(time.RFC3339)
		_, _ = n.try(n.kubectlCommand("annotate", "namespace", n.namespace, "--overwrite", change)...) // it may be gone
		return n.succeeds(deletion...)
	})
}

// requireConfined requires that a worker reaches the node's listener for workers, and nothing else.
func (n node) requireConfined(t *testing.T, worker string, closed ...string) {
	t.Helper()
	require.True(t, n.workers().connects(worker, n.host("workers")+":9097"))
	for _, address := range append(closed, n.host("nats")+":4222", n.host("private-api")+":9093") {
		require.False(t, n.workers().connects(worker, address), "%s reaches %s", worker, address)
	}
}

func (n node) requireGPUWorkers(t *testing.T, storage pod) {
	t.Helper()
	log := n.workers().kubectl("logs", storage.Metadata.Name)
	require.Contains(t, log, "GPU workers changed", "the storage worker computes labels itself")
}
