package kind

import (
	"debug/buildinfo"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// postgresImage has CloudNativePG's operator and Postgres. That operator takes the tag for the version of Postgres.
const postgresImage = "cloudnative-pg:15"

// enforcePolicies adds kube-router to a cluster whose image lacks kind's network plugin, which enforces them itself.
func (c Cluster) enforcePolicies() {
	const image = "kube-router:kind"
	system := c.in("kube-system")
	if system.has("daemonset/kindnet") || system.has("daemonset/kube-router") {
		return
	}
	c.buildAddOn(image, testdata+"/policies/Dockerfile", "kube-router")
	c.load(strings.Join(c.servers(), ","), image)
	system.apply(c.read(testdata + "/policies/kube-router.yaml"))
	c.await("both servers enforce network policies", func() bool {
		return all(c.servers(), func(server string) bool {
			return strings.Contains(c.onServer(server, "iptables-nft-save"), "KUBE-ROUTER-FORWARD")
		})
	})
}

// installCloudNativePG installs the release that scripts/tools has built, with the manifest of that release.
func (c Cluster) installCloudNativePG() {
	system := c.in("cnpg-system")
	if system.has("deployment/cnpg-controller-manager") {
		return
	}
	c.buildAddOn(postgresImage, testdata+"/cloudnative-pg/Dockerfile", "cloudnative-pg")
	c.load(c.firstServer, postgresImage)
	dir, version := c.moduleOf("cloudnative-pg")
	manifest := c.read(dir + "/releases/cnpg-" + strings.TrimPrefix(version, "v") + ".yaml")
	manifest = regexp.MustCompile(`ghcr.io/cloudnative-pg/cloudnative-pg:.*`).ReplaceAllString(manifest, postgresImage)
	manifest = strings.ReplaceAll(manifest, "imagePullPolicy: Always", "imagePullPolicy: Never")
	c.feed(manifest, system.kubectlCommand("apply", "--server-side", "--filename=-")...)
}

// installBarmanCloud installs that plugin of CloudNativePG with the manifest of its release, but without cert-manager.
func (c Cluster) installBarmanCloud() {
	const name, image = "barman-cloud", "barman-cloud:kind"
	system := c.in("cnpg-system")
	if system.has("deployment/" + name) {
		return
	}
	c.buildAddOn(image, testdata+"/barman-cloud/Dockerfile", name)
	c.load(c.firstServer, image)
	key := c.write(name+"/tls.key", "")
	c.run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN="+name,
		"-addext", "subjectAltName=DNS:"+name, "-keyout", key, "-out", c.path(name+"/tls.crt"))
	system.setSecret(name+"-client-tls", c.path(name))
	system.setSecret(name+"-server-tls", c.path(name))

	dir, _ := c.moduleOf(name)
	manifest, _, _ := strings.Cut(c.read(dir+"/manifest.yaml"), "---\napiVersion: cert-manager.io")
	manifest = regexp.MustCompile(`image: ghcr.io/.*`).ReplaceAllString(manifest, "image: "+image)
	sidecar := regexp.MustCompile(`valueFrom:\s+secretKeyRef:\s+key: SIDECAR_IMAGE\s+name: .*`)
	system.apply(sidecar.ReplaceAllString(manifest, "value: "+image))
	system.kubectl("rollout", "status", "deployment/"+name, "--timeout=5m")
}

// moduleOf returns the source code of a program in the PATH.
func (c Cluster) moduleOf(name string) (dir, version string) {
	program, err := exec.LookPath(name)
	c.check(err)
	build, err := buildinfo.ReadFile(program)
	c.check(err)
	var module struct{ Dir string }
	c.decode(c.run("go", "-C", "/", "mod", "download", "-json", build.Main.Path+"@"+build.Main.Version), &module)
	return module.Dir, build.Main.Version
}

// acceptMonitoring stands in for the Prometheus Operator: the cluster stores its resources, and nothing reads them.
func (c Cluster) acceptMonitoring() {
	const group = "monitoring.coreos.com"
	anything := object{"openAPIV3Schema": object{"type": "object", "x-kubernetes-preserve-unknown-fields": true}}
	for _, kind := range []string{"ServiceMonitor", "PodMonitor", "PrometheusRule"} {
		plural := strings.ToLower(kind) + "s"
		c.apply(c.encode(object{
			"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
			"metadata": object{"name": plural + "." + group},
			"spec": object{
				"group": group, "scope": "Namespaced", "names": object{"kind": kind, "plural": plural},
				"versions": []object{{"name": "v1", "served": true, "storage": true, "schema": anything}},
			},
		}))
	}
	c.in("monitoring").setNamespace("restricted")
}

// startRegistry runs a registry until the test ends, and returns its address.
func (c Cluster) startRegistry(t *testing.T) string {
	name := c.name + "-registry"
	c.run("docker", "build", "--quiet", "--build-arg=BASE_IMAGE", "--tag="+name, testdata+"/registry")
	c.run("docker", "rm", "--force", "--volumes", name) // an interrupted run leaves it
	c.run("docker", "run", "--detach", "--name="+name, "--network=kind", "--publish=127.0.0.1::5000", name)
	address := c.run("docker", "port", name, "5000")
	t.Cleanup(func() {
		c.run("docker", "rm", "--force", "--volumes", name)
		pushed := c.run("docker", "images", "--format={{.Repository}}:{{.Tag}}", address+"/*/*")
		for image := range strings.FieldsSeq(pushed) {
			if !strings.HasSuffix(image, ":<none>") { // an image that only has a digest goes with its last tag
				c.run("docker", "rmi", image)
			}
		}
	})
	// A Kubernetes node has a loopback interface of its own, so it reaches the registry by the container's name.
	c.onServer(c.firstServer, `mkdir -p "$1" && echo "$2" >"$1/hosts.toml"`,
		"/etc/containerd/certs.d/"+address, `[host."http://`+name+`:5000"]`)
	c.await("the registry runs", func() bool { return c.request(http.MethodGet, "http://"+address+"/v2/", "") != "" })
	return address
}
