package kind

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

const (
	guide = "operations/production"
	// pushedImages has the values that make images-push writes.
	pushedImages = ".build/images.yaml"
	// coinbase is an account without a key, for the rest of the network.
	coinbase = "stest1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqhme456"

	// The resources of the chart's examples.
	storagePool = "storagepool/disks"
	workerPool  = "workerpool/gpus"
	identitySet = "identityset/farm"
	database    = "clusters.postgresql.cnpg.io/db"
)

// farm is the node of the guide to production. It begins with two disks and two identities on the first server.
type farm struct {
	node
	bucket *bucket
	// measured has the rows of the table that the test logs at its end.
	measured *strings.Builder
}

// openFarm follows the guide, or upgrades the farm of an earlier test.
func openFarm(t *testing.T) farm {
	c := open(t).Start().in("farm")
	f := farm{node: node{c, "node"}, bucket: c.startBucket(t), measured: new(strings.Builder)}
	f.prepare(t, func() {
		f.writeExamples()
		f.acceptMonitoring()
		if exists(f.path("farm/node.yaml")) {
			f.pushChangedImages(t)
			f.install()
			return
		}
		f.installCloudNativePG()
		f.enforcePolicies()
		f.startNetwork()
		f.mountDisk(f.firstServer, "d1")
		f.mountDisk(f.firstServer, "d2")
		f.followGuide(t)
		f.awaitData(2)
	})
	return f
}

// scenario runs a subtest, after which no identity may be cancelled.
func (f farm) scenario(t *testing.T, name string, run func(farm, *testing.T)) {
	t.Run(name, func(t *testing.T) {
		f.Cluster = f.during(t)
		run(f, t)
		f.peer().requireNoneMalicious(t)
	})
}

// peer returns the node that is the rest of the network.
func (n node) peer() node { return node{n.in(n.namespace + "-network"), founder} }

// startNetwork installs the peer unless it exists, and writes the network's file to NAMESPACE/network.json.
func (n node) startNetwork() {
	peer := n.peer()
	if peer.hasRelease(founder) {
		return
	}
	dir := n.path(n.namespace + "/network")
	n.check(os.RemoveAll(dir))
	peer.launch(dir, quickSettings, "--genesis-time=40s")
	peer.helm("install", founder, chart, "-f", dir+"/values.yaml", "-f", dir+"/values-services.yaml",
		"-f", n.path("values.yaml"), "-f", "deploy/kind/values/node-1.yaml",
		"--set=networkServices.poets.instances.main.service.nodePort=0,config.p2p.min-peers=1,coinbase="+coinbase)
	service := regexp.MustCompile(founder + `-(poet-main|bootstrap-api|bootnode-0)`)
	file := service.ReplaceAllString(n.read(dir+"/config.json"), "${0}."+peer.namespace+".svc")
	n.write(n.namespace+"/network.json", file)
}

// openRegistry starts a registry from which both servers can pull, and returns the guide's variable for it.
func (f farm) openRegistry(t *testing.T) string {
	address := f.startRegistry(t)
	dir := "/etc/containerd/certs.d/" + address
	hosts := f.onServer(f.firstServer, `cat "$1/hosts.toml"`, dir)
	f.onServer(f.secondServer, `mkdir -p "$1" && echo "$2" >"$1/hosts.toml"`, dir, hosts)
	return "REGISTRY=" + address + "/spacemesh"
}

// imageValues returns the name of the farm's copy of pushedImages, which other tests overwrite.
func (f farm) imageValues() string { return "farm/images-" + f.tag + ".yaml" }

// pushChangedImages repeats the first step of the guide if the working tree has changed since.
func (f farm) pushChangedImages(t *testing.T) {
	if !exists(f.path(f.imageValues())) {
		f.run("make", "images-push", "PREBUILT=true", f.openRegistry(t))
		f.write(f.imageValues(), f.read(pushedImages))
	}
}

// withoutPassword stands in for a reader who leaves the password of the wallet empty.
const withoutPassword = `smeshery() {
	if [ "$1" = wallet ]; then set -- "$@" --password-file /dev/null; fi
	command smeshery "$@"
}
`

func (f farm) followGuide(t *testing.T) {
	registry := f.openRegistry(t)
	f.await("CloudNativePG accepts the example", func() bool {
		return f.succeeds("kubectl", "create", "-n", "default", "--dry-run=server", "-f", f.example("cloudnative-pg"))
	})
	f.follow(t, guide,
		"KUBECONFIG="+f.write("farm/kubeconfig", f.read(f.path("kubeconfig"))), // the guide changes its context
		"NAMESPACE="+f.namespace,
		"SERVERS="+f.firstServer,
		"NETWORK="+f.path("farm/network.json"),
		"FARM="+f.path("farm"),
		"EXAMPLES="+f.path("farm/examples"),
		"IMAGES="+pushedImages, registry, "PREBUILT=true",
		"HRP=stest", "BASH_ENV="+f.write("farm/bashrc", withoutPassword),
		"BUCKET=farm", "S3_ENDPOINT="+f.bucket.endpoint, "S3_REGION=here",
		"AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=secret")
	f.write(f.imageValues(), f.read(pushedImages))
}

// install applies the files of the guide again, and so creates what is missing.
func (f farm) install() {
	f.setNamespace("restricted")
	f.write("farm/bucket/credentials", "[default]\naws_access_key_id = id\naws_secret_access_key = secret\n")
	f.setSecret("bucket", f.path("farm/bucket"))
	f.kubectl("apply", "-f", f.example("cloudnative-pg"))
	f.kubectl("wait", database, "--for=condition=Ready", "--timeout=5m")
	f.upgrade()
	if !f.has(identitySet) {
		f.kubectl("label", "node", f.firstServer, "smeshery.io/storage=true")
		f.kubectl("apply", "-f", f.example("farm"))
	}
	f.awaitReady()
}

func (f farm) upgrade(flags ...string) { f.run(f.upgradeCommand(flags...)...) }

// upgradeCommand keeps the values that scenarios have set.
func (f farm) upgradeCommand(flags ...string) []string {
	files := []string{f.example("datacenter"), f.path("farm/node.yaml"), f.path(f.imageValues())}
	return append([]string{
		"helm", "--namespace=" + f.namespace, "upgrade", "--install", f.release, chart, "--reset-then-reuse-values",
		"--values=" + strings.Join(files, ","), "--set-file=networkFile=" + f.path("farm/network.json"),
	}, flags...)
}

func (f farm) example(name string) string { return f.path("farm/examples/" + name + ".yaml") }

// writeExamples copies the chart's examples with small sizes.
func (f farm) writeExamples() {
	// Only the loaded image has an OpenCL driver, which the runtime of a real server would add to the pushed image.
	withDriver := object{"registry": "docker.io/library", "tag": f.tag, "pullPolicy": "Never"}
	values := object{"operator": object{"gpuWorkers": object{"image": withDriver}}}
	for _, file := range []string{
		chart + "/examples/datacenter.yaml", "deploy/kind/values/all.yaml", testdata + "/farm-values.yaml",
	} {
		merge(values, f.parseYAML(f.read(file)))
	}
	f.write("farm/examples/datacenter.yaml", f.encode(values))
	patches := f.parseYAML(f.read(testdata + "/examples.yaml"))
	for _, file := range []string{"examples/cloudnative-pg.yaml", "examples/farm.yaml"} {
		var items []object
		for document := range strings.SplitSeq(f.read(chart+"/"+file), "\n---\n") {
			item := f.parseYAML(document)
			if patch, isUsed := patches[item["kind"].(string)].(object); isUsed {
				items = append(items, merge(item, patch))
			}
		}
		f.write("farm/"+file, f.encode(object{"apiVersion": "v1", "kind": "List", "items": items}))
	}
}

func (c Cluster) parseYAML(text string) (document object) {
	c.check(yaml.Unmarshal([]byte(text), &document))
	return document
}

// merge applies a JSON merge patch to a document, and returns that document.
func merge(document, patch object) object {
	for key, value := range patch {
		inner, hasMap := document[key].(object)
		innerPatch, patchesMap := value.(object)
		switch {
		case value == nil:
			delete(document, key)
		case hasMap && patchesMap:
			merge(inner, innerPatch)
		default:
			document[key] = value
		}
	}
	return document
}

// mountDisk formats a loop device as the guide says, and mounts it unless that path has a disk. It returns the disk's
// name in the node. flags are those of mkfs.ext4, which not all images of kind have.
func (f farm) mountDisk(server, name string, flags ...string) (place string) {
	image := f.write("farm/disk.img", "")
	format := append([]string{"mkfs.ext4", "-q", "-m", "0", "-E", "root_owner=65532:65532"}, flags...)
	f.run(append(format, image, "16M")...)
	// A container has the files of only those devices that existed at its start.
	const script = `image=$(mktemp -p /var) && cat >"$image"
		device=$(losetup --find | cut -d' ' -f1)
		[ -e "$device" ] || mknod "$device" b 7 "${device#/dev/loop}"
		mkdir -p "$0"
		mountpoint -q "$0" || mount -o loop "$image" "$0"`
	f.feed(f.read(image), "docker", "exec", "-i", server, "sh", "-ec", script, filepath.Join(diskRoot, name))
	return server + ":" + name
}

func (f farm) unmount(place string) {
	server, name, _ := strings.Cut(place, ":")
	f.onServer(server, `umount --lazy "$1"`, filepath.Join(diskRoot, name))
}

// removeDisk waits for the node, which could otherwise place the next identity on that empty disk.
func (f farm) removeDisk(place string) {
	f.unmount(place)
	f.await(place+" is gone", func() bool { return !f.isUsable(place) })
}

func (f farm) storagePod(server string) pod { return f.workers().pod("storage-" + server) }

func (f farm) isUsable(place string) bool {
	disk := f.disk(place)
	return disk.GetError() == "" && disk.GetFreeForData() > 0
}

func hasData(i *pb.Identity) bool {
	return i.GetStorage().GetComplete() && i.GetStorage().GetError() == ""
}

// awaitData waits until there are so many identities, and all have their data.
func (f farm) awaitData(count int, flags ...string) {
	f.t.Helper()
	f.await("the identities exist", func() bool { return len(f.identities(flags...)) == count })
	f.awaitAll("the identities have their data", hasData, flags...)
}

// on returns the flag of `identity list` for the identities of a server or a disk.
func on(place string) string { return "--placement=" + place }

func (f farm) identityOn(t *testing.T, server string) *pb.Identity {
	t.Helper()
	list := f.identities(on(server))
	require.NotEmpty(t, list, "%s has no identity; the scenario NewServer creates one", server)
	return list[0]
}

// record adds a row to the table.
func (f farm) record(task, format string, args ...any) {
	fmt.Fprintf(f.measured, "| %s | %s |\n", task, fmt.Sprintf(format, args...))
}

// secondSet returns a set with one identity on the second server.
func (f farm) secondSet() string {
	return f.encode(object{
		"apiVersion": "smeshery.io/v1alpha1", "kind": "IdentitySet", "metadata": object{"name": "second"},
		"spec": object{"release": f.release, "units": 2, "fill": true, "replicas": 1, "placement": f.secondServer},
	})
}

func (f farm) primary() string { return f.field(database, ".status.currentPrimary") }
