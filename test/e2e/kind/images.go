package kind

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

var images = []string{"smeshery", "smeshery-operator", "smeshery-full", "smeshery-opencl"}

// loadImages builds and loads the images of a source tree unless the cluster has them, and returns their tag.
func (c Cluster) loadImages(tree string) string {
	tag := c.tagOf(tree)
	marker := "loaded/" + tag
	if exists(c.path(marker)) {
		return tag
	}
	c.t.Logf("building and loading the images with the tag %s", tag)
	c.buildImages(tree, tag, "", images...)
	c.buildImages(tree, tag+"-pocl", "pocl-opencl-icd", "smeshery-opencl")
	var tagged []string
	for _, image := range images {
		tagged = append(tagged, image+":"+tag)
	}
	c.load(c.firstServer, tagged...)
	// The runtime of a real server adds its driver to the image. Here one server has another image by that name.
	opencl := "smeshery-opencl:" + tag
	c.load(c.secondServer, "smeshery:"+tag, opencl+"-pocl")
	c.onServer(c.secondServer, `ctr --namespace k8s.io images tag --force "$1-pocl" "$1"`, "docker.io/library/"+opencl)
	c.write(marker, "")
	return tag
}

// tagOf returns a hash of all that is in the images of a source tree.
func (c Cluster) tagOf(tree string) string {
	programs, err := filepath.Glob(tree + "/.build/images/programs/*/usr/local/bin/*")
	c.check(err)
	hash := sha256.New()
	for _, file := range append(programs, tree+"/deploy/images/rootfs", tree+"/Dockerfile") {
		content, err := os.ReadFile(file)
		c.check(err)
		hash.Write(content)
	}
	return hex.EncodeToString(hash.Sum(nil))[:12]
}

// buildImages builds images from the programs of make image-programs, unless another cluster has needed them before.
func (c Cluster) buildImages(tree, tag, drivers string, names ...string) {
	missing := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return c.succeeds("docker", "image", "inspect", name+":"+tag)
	})
	if len(missing) == 0 {
		return
	}
	variables := []string{"env", "PREBUILT=true", "REGISTRY=", "TAG=" + tag, "OPENCL_DRIVERS=" + drivers}
	c.run(slices.Concat(variables, []string{tree + "/deploy/images/build"}, missing)...)
}

// buildAddOn builds the image of another project from a Dockerfile, with programs of the PATH as its context.
func (c Cluster) buildAddOn(image, dockerfile string, programs ...string) {
	context := filepath.Dir(c.write("add-on/Dockerfile", c.read(dockerfile)))
	for _, program := range programs {
		c.run("sh", "-c", `cp "$(command -v "$0")" "$1"`, program, context)
	}
	build := []string{"docker", "build", "--quiet", "--build-arg=BASE_IMAGE", "--tag=" + image, context}
	c.run(append(build, strings.Fields(os.Getenv("DOCKER_BUILD_FLAGS"))...)...)
	c.check(os.RemoveAll(context))
}

// load copies images from Docker to a Kubernetes node.
func (c Cluster) load(server string, images ...string) {
	c.run(append([]string{"kind", "load", "docker-image", "--name=" + c.name, "--nodes=" + server}, images...)...)
}
