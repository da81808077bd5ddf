package kind

import (
	"debug/buildinfo"
	"os/exec"
	"regexp"
	"strings"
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
	program, err := exec.LookPath("cloudnative-pg")
	c.check(err)
	build, err := buildinfo.ReadFile(program)
	c.check(err)
	var module struct{ Dir string }
	c.decode(c.run("go", "-C", "/", "mod", "download", "-json", build.Main.Path+"@"+build.Main.Version), &module)
	manifest := c.read(module.Dir + "/releases/cnpg-" + strings.TrimPrefix(build.Main.Version, "v") + ".yaml")
	manifest = regexp.MustCompile(`ghcr.io/cloudnative-pg/cloudnative-pg:.*`).ReplaceAllString(manifest, postgresImage)
	manifest = strings.ReplaceAll(manifest, "imagePullPolicy: Always", "imagePullPolicy: Never")
	c.feed(manifest, system.kubectlCommand("apply", "--server-side", "--filename=-")...)
}
