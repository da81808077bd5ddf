//go:build !kind || kind_registry

package kind

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestRegistry pushes the images and the charts to a registry on loopback, and installs a node from there. It pushes
// first as a release does, and then as make images-push does. It loads no image into the cluster.
func TestRegistry(t *testing.T) {
	const version = "0.0.1-test"
	c := open(t)
	c.create()
	n := node{c.in("registry").during(t), "node"}
	registry := n.startRegistry(t) + "/spacemesh"
	t.Setenv("REGISTRY", registry)
	t.Setenv("PREBUILT", "true")
	t.Setenv("ARCHES", n.run("docker", "version", "--format={{.Server.Arch}}"))
	charts := "oci://" + registry + "/charts/"
	install := func(flags ...string) (image string) {
		n.helm(append([]string{
			"upgrade", "--install", n.release, charts + "smeshery", "--version=" + version, "--plain-http",
			"--create-namespace", "--values=" + chart + "/examples/standalone.yaml", "--wait",
		}, flags...)...)
		n.helm("test", n.release)
		return n.pod("node-node-0").Spec.Containers[0].Image
	}

	for _, step := range []string{"build", "push"} {
		n.run("deploy/release/images", step, version)
		n.run("deploy/release/charts", step, version)
	}
	n.helm("template", "monitoring", charts+"smeshery-monitoring", "--version="+version, "--plain-http")
	require.Equal(t, registry+"/smeshery-full:"+version, install())
	for _, image := range images {
		n.onServer(n.firstServer, `crictl pull "$1"`, registry+"/"+image+":"+version)
	}
	n.awaitRewards()

	n.run("env", "TAG=mine", "deploy/images/push")
	require.Contains(t, install("--values=.build/images.yaml"), registry+"/smeshery-full:mine@sha256:")
	n.helm("uninstall", n.release)
	n.kubectl("delete", "pvc", "--all", "--wait=false")
	n.kubectl("delete", "namespace", n.namespace, "--wait=false")
}
