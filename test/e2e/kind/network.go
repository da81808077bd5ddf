package kind

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// The releases with a role of their own.
const (
	// splitNode has a pod for each service, and the operator.
	splitNode = "node-0"
	// founder also runs the services of the network.
	founder = "node-1"
	// singleNode is the node in one pod that the tests disturb.
	singleNode = "node-2"
)

// MinNodes is the number of those releases.
const MinNodes = 3

// steadyTimes are flags of `smeshery network create`. They give a standby the time to take over between two layers,
// even while two cores replace all pods.
var steadyTimes = []string{
	"--config=deploy/kind/settings.yaml", "--genesis-time=110s", "--poet=name=late,phase-shift=70s,cycle-gap=60s",
}

// Network is the network of `make kind`.
type Network struct {
	Cluster
}

// source is a source tree with the tag of its images.
type source struct{ tree, tag string }

func (c Cluster) workingTree() source { return source{".", c.tag} }

// Up creates a network of so many nodes, or upgrades the existing one. It returns when all nodes earn.
func (n Network) Up(nodes int) {
	n.loadObservers()
	if !n.isCreated() {
		n.createFiles(nodes, steadyTimes...)
	}
	n.installAll(n.workingTree())
	n.printAddresses()
	n.awaitStart()
}

func (n Network) isCreated() bool { return exists(n.path("network/values-services.yaml")) }

// createFiles writes a wallet with a funded account for each node, the values of each node, the console's tokens, and
// the files of `smeshery network create`. The time until the genesis begins here.
func (n Network) createFiles(nodes int, flags ...string) {
	wallet := n.path("wallet.json")
	n.check(os.RemoveAll(wallet))
	n.run("smeshery", "wallet", "create", strconv.Itoa(nodes), "--file="+wallet, "--password-file=/dev/null")
	for _, role := range []string{"operator", "viewer"} {
		n.write("console/"+role, rand.Text()+rand.Text()+"\n")
	}
	var preset struct {
		API struct{ PublicServices []string }
	}
	n.decode(n.run("smeshery", "config", "print", "--preset=fastnet", "--data-dir="+n.path("network")), &preset)
	config := object{
		// The observer reads the status without credentials.
		"api": object{"publicservices": append(preset.API.PublicServices, "smeshery_status")},
		// These are the other nodes, the second peer of node-0, and the bootnode.
		"p2p": object{"min-peers": nodes + 1},
	}
	for i := range nodes {
		address := n.run("smeshery", "wallet", "address", "--file="+wallet, "--account="+strconv.Itoa(i), "--hrp=stest")
		flags = append(flags, "--account="+address+"=100000SMH")
		n.write(fmt.Sprintf("node-%d.json", i), n.encode(object{"coinbase": address, "config": config}))
	}
	n.launch(n.path("network"), append(flags, "--certifier")...)
}

// launch writes the files of a new network, and stores the keys of its services in the namespace.
func (c Cluster) launch(dir string, flags ...string) {
	c.setNamespace("restricted")
	create := []string{"smeshery", "network", "create", "--yes", "--name=kind", "--preset=fastnet"}
	c.run(slices.Concat(create, []string{"--release=" + founder, "--out=" + dir}, flags)...)
	c.setSecret("kind-keys", dir+"/keys")
}

func (n Network) releases() (names []string) {
	files, err := filepath.Glob(n.path("node-*.json"))
	n.check(err)
	for _, file := range files {
		names = append(names, strings.TrimSuffix(filepath.Base(file), ".json"))
	}
	return names
}

// installAll installs or upgrades everything. The two nodes that the tests disturb come from a source of their own.
func (n Network) installAll(tested source) {
	n.setSecret("console", n.path("console"))
	n.install(founder, n.workingTree())
	n.installTested(tested)
	for _, release := range n.releases() {
		if !slices.Contains([]string{splitNode, founder, singleNode}, release) {
			n.install(release, n.workingTree())
		}
	}
	n.installObservers()
	for _, disk := range []string{"d1", "d2"} { // for the tutorial
		n.mountMemory(diskRoot + "/" + disk)
	}
}

func (n Network) installTested(from source) {
	n.install(splitNode, from)
	n.install(singleNode, from)
	n.in("").apply(n.read(from.tree + "/deploy/kind/farm.yaml"))
}

// install installs or upgrades a release, with further flags of helm.
func (n Network) install(release string, from source, flags ...string) {
	n.t.Helper()
	n.t.Logf("installing %s %s", release, strings.Join(flags, " "))
	values := from.tree + "/deploy/kind/values/"
	files := []string{n.path("network/values.yaml"), n.path(release + ".json"), values + "all.yaml"}
	if release == founder {
		files = append(files, n.path("network/values-services.yaml"))
	}
	if own := values + release + ".yaml"; exists(own) {
		files = append(files, own)
	}
	n.helm(append([]string{
		"upgrade", "--install", release, from.tree + "/" + chart, "--values=" + strings.Join(files, ","),
		"--set-string=image.pullPolicy=Never,image.tag=" + from.tag,
	}, flags...)...)
}

// awaitStart shows the table of the nodes until they all earn and agree.
func (n Network) awaitStart() {
	const layersPerTable = 4
	var next uint32
	n.awaitWithin(startPatience, "all nodes earn", func() bool {
		rows := n.table()
		if layer := currentLayer(rows); len(rows) > 0 && layer >= next {
			next = layer + layersPerTable
			n.t.Logf("\n%s", n.run(n.observerCommand("status")...))
		}
		return all(rows, func(r row) bool { return r.Synced && r.Rewarded > 0 })
	})
	for name, schedule := range map[string]string{"identity/farm-0": "default", "identity/late-0": "late"} {
		n.await(name+" earns with the schedule "+schedule, func() bool {
			return n.field(name, ".status.lastReward") != "" && n.field(name, ".status.schedule") == schedule
		})
	}
	n.await("the GPU workers are gone", func() bool { return len(n.relatedPods("-l", "smeshery.io/role=gpu")) == 0 })
	n.awaitAgreement()
}

func (n Network) printAddresses() {
	n.t.Logf(`the first rewards come five minutes after the network was created

console     http://127.0.0.1:30088, of node-0; sign in with the token in %[1]s/console/operator
API         127.0.0.1:30092 (gRPC), http://127.0.0.1:30070 (JSON), of node-0
PoET        http://127.0.0.1:30010
Prometheus  http://127.0.0.1:30090
Grafana     http://127.0.0.1:30030, if its image was available
network     %[1]s/network, from smeshery network create
wallet      %[1]s/wallet.json (no password), with a funded account for each node
pods        kubectl --kubeconfig %[1]s/kubeconfig get pods,smeshery
`, n.dir)
}
