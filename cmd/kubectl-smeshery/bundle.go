package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/bundle"
)

// queryTimeout keeps a dead server from stopping a support bundle.
const queryTimeout = 20 * time.Second

var bundleCommand = []string{"node", "support-bundle"}

// ownContainers run our programs. The logs of Postgres and of a user's sidecars may have secrets in any form.
var ownContainers = []string{nodeContainer, "operator", "wait", "keys", "migrate", "snapshot"}

// collector adds the output of kubectl to a support bundle.
type collector struct {
	kubectl
	*bundle.Bundle
}

// writeBundle writes the node's support bundle, with what Kubernetes knows. That part needs no running pod.
func (k kubectl) writeBundle(ctx context.Context, gateway pod, file string) error {
	c := collector{k, bundle.New()}
	c.NoteMissing("the node's own bundle", c.addNode(ctx, gateway))
	c.addCluster(ctx, gateway.Metadata.Namespace, gateway.Metadata.Labels[releaseLabel])
	content, err := c.Finish("kubernetes/missing.txt")
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return err
	}
	for _, text := range c.Missing() {
		fmt.Fprintf(os.Stderr, "warning: %s\n", text)
	}
	if err := atomicfile.Create(file, content, 0o600); err != nil {
		return err
	}
	fmt.Printf("wrote %s\n", file)
	return nil
}

func (c collector) addNode(ctx context.Context, gateway pod) error {
	var content bytes.Buffer
	if err := c.execute(ctx, gateway, slices.Concat(bundleCommand, []string{"-"}), nil, &content); err != nil {
		return err
	}
	return c.Merge(content.Bytes())
}

func (c collector) addCluster(ctx context.Context, namespace, release string) {
	c.addOutput(ctx, "version.txt", "version")
	pods := c.addNamespace(ctx, namespace, release)
	isOperator := func(p pod) bool { return p.Metadata.Labels[componentLabel] == "operator" }
	if slices.ContainsFunc(pods, isOperator) {
		c.addOutput(ctx, "identities.txt", "get", "identities.smeshery.io", "--output=wide")
		c.addOutput(ctx, "resources.yaml", "get", "--output=yaml",
			"identitysets.smeshery.io,storagepools.smeshery.io,workerpools.smeshery.io")
		c.addNamespace(ctx, namespace+"-"+release+"-workers", release)
	}
}

// addNamespace returns the pods of the release. It omits their manifests, whose variables may have secrets.
func (c collector) addNamespace(ctx context.Context, namespace, release string) []pod {
	in := "--namespace=" + namespace
	c.addOutput(ctx, namespace+"/objects.txt", "get", in, "pods,pvc,pdb", "--output=wide")
	c.addOutput(ctx, namespace+"/events.txt", "get", in, "events")
	pods, err := c.pods(ctx, in, "--selector="+releaseLabel+"="+release)
	c.NoteMissing("each log of "+namespace, err)
	for _, p := range pods {
		c.addLogs(ctx, p)
	}
	return pods
}

func (c collector) addLogs(ctx context.Context, p pod) {
	for _, status := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		if !slices.Contains(ownContainers, status.Name) {
			continue
		}
		name := path.Join(p.Metadata.Namespace, p.Metadata.Name, status.Name)
		logs := []string{
			"logs", p.Metadata.Name, "--namespace=" + p.Metadata.Namespace, "--container=" + status.Name,
			"--tail=2000", "--limit-bytes=2000000",
		}
		if status.State.Running != nil || status.State.Terminated != nil {
			c.addOutput(ctx, name+".log", logs...)
		}
		if status.RestartCount > 0 {
			c.addOutput(ctx, name+".previous.log", append(logs, "--previous")...)
		}
	}
}

func (c collector) addOutput(ctx context.Context, name string, args ...string) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	name = "kubernetes/" + name
	out, err := c.command(ctx, args...).CombinedOutput() // after a failure, the file has the reason
	c.Add(name, out)
	c.NoteMissing("a part of "+name, err)
}
