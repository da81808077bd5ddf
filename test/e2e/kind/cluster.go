package kind

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

const (
	defaultName = "smeshery"
	chart       = "deploy/helm/smeshery"
	// diskRoot is the directory of the examples, below which servers have their disks.
	diskRoot = "/mnt/smeshery"
)

// Cluster is a namespace of a cluster, which need not exist yet.
type Cluster struct {
	t               Reporter
	name, namespace string
	// The Kubernetes nodes. The second has the OpenCL device, and a taint.
	firstServer, secondServer string
	// dir has the kubeconfig, and all other files that belong to the cluster.
	dir string
	// tag is the tag of the images of the working tree, once they are loaded.
	tag string
	// lastCommand has the last command with its output, which explains why a wait has failed.
	lastCommand *string
}

// Open selects the cluster of KIND_CLUSTER for the whole process, and changes to the root of the repository. The
// user's own clusters are never touched.
func Open(t Reporter) Cluster {
	suffix := strings.TrimSuffix("-"+os.Getenv("KIND_CLUSTER"), "-")
	c := Cluster{t: t, name: defaultName + suffix, namespace: defaultName, lastCommand: new(string)}
	c.firstServer = c.name + "-control-plane"
	c.secondServer = c.name + "-worker"
	root := filepath.Dir(c.run("go", "env", "GOWORK"))
	c.dir = filepath.Join(root, ".build", "kind"+suffix)
	c.check(os.Chdir(root))
	c.check(os.Setenv("KUBECONFIG", c.path("kubeconfig")))
	c.check(os.Setenv("PATH", root+"/bin:"+os.Getenv("PATH")+":"+root+"/.build/tools"))
	if _, err := c.try("docker", "info"); err != nil {
		t.Fatalf("Docker is required, and this user must be allowed to use it: %v", err)
	}
	return c
}

// in returns another namespace of the cluster.
func (c Cluster) in(namespace string) Cluster {
	c.namespace = namespace
	return c
}

func (c Cluster) servers() []string { return []string{c.firstServer, c.secondServer} }

// Start creates the cluster unless it exists, and loads the images of the working tree.
func (c Cluster) Start() Cluster {
	c.create()
	c.tag = c.loadImages(".")
	image := c.encode(object{"tag": c.tag, "pullPolicy": "Never"})
	c.write("values.yaml", c.read("deploy/kind/values/all.yaml")+"image: "+image+"\n")
	return c
}

func (c Cluster) create() {
	if c.succeeds("docker", "container", "inspect", c.firstServer) {
		if !exists(c.path("kubeconfig")) {
			c.t.Fatalf("the cluster %s exists, but not its files in %s; delete it with make kind-down", c.name, c.dir)
		}
		return
	}
	c.t.Logf("creating the cluster %s", c.name)
	c.check(os.RemoveAll(c.dir))
	config := c.read("deploy/kind/cluster.yaml")
	if c.name != defaultName { // only one cluster can have these ports
		config = regexp.MustCompile(`hostPort: \d+`).ReplaceAllString(config, "hostPort: 0")
	}
	c.feed(config, "kind", "create", "cluster", "--name="+c.name, "--config=-", "--image="+os.Getenv("KIND_NODE_IMAGE"))
	for _, server := range c.servers() {
		// Until kube-proxy knows a Service, its packets would leave the cluster, and a gateway may accept them.
		c.onServer(server, "iptables -w -t mangle -A POSTROUTING -d 10.96.0.0/16 -j DROP")
	}
	if _, err := exec.LookPath("kubectl"); err != nil { // the kubectl of a Kubernetes node is linked statically
		c.run("docker", "cp", "--follow-link", c.firstServer+":/usr/bin/kubectl", ".build/tools/kubectl")
	}
	c.run("kubectl", "config", "set-context", "--current", "--namespace="+defaultName)
}

// setNamespace creates the namespace, or changes its level of Pod Security.
func (c Cluster) setNamespace(level string) {
	labels := object{"pod-security.kubernetes.io/enforce": level, "pod-security.kubernetes.io/warn": level}
	metadata := object{"name": c.namespace, "labels": labels}
	c.apply(c.encode(object{"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}))
}

// setSecret creates or replaces a Secret with the files of a directory.
func (c Cluster) setSecret(name, dir string) {
	c.apply(c.kubectl("create", "secret", "generic", name, "--from-file="+dir, "--dry-run=client", "--output=json"))
}

// mountMemory mounts an empty file system for the storage workers on the first server, unless that path has one.
func (c Cluster) mountMemory(path string) {
	const script = `mkdir -p "$1"; mountpoint -q "$1" || mount -t tmpfs -o size=256m,mode=755,uid=65532 tmpfs "$1"`
	c.onServer(c.firstServer, script, path)
}
