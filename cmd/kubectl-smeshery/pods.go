package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// The Helm chart gives its pods these names.
const (
	releaseLabel   = "app.kubernetes.io/instance"
	componentLabel = "app.kubernetes.io/component"
	nodeContainer  = "smeshery"
)

var (
	errNoNode = errors.New(
		"found no node pods; check --namespace and --release, and that the node is not stopped")
	errSeveralNodes = errors.New("the namespace has several nodes; choose one with --release")
)

// pod has the fields of a pod that the plugin reads.
type pod struct {
	Metadata struct {
		Name, Namespace, DeletionTimestamp string
		Labels                             map[string]string
	}
	Spec   struct{ Containers []container }
	Status struct {
		InitContainerStatuses, ContainerStatuses []container
		Conditions                               []condition
	}
}

type condition struct{ Type, Status string }

// container is a container, or its status.
type container struct {
	Name         string
	RestartCount int
	State        struct{ Running, Terminated *struct{} }
}

// health orders the pods of gateways. A gateway that is not ready still reports why.
type health int

const (
	notRunning health = iota
	terminating
	unready
	ready
)

func (p pod) health() health {
	statuses := p.Status.ContainerStatuses
	i := slices.IndexFunc(statuses, isNode)
	switch {
	case i < 0 || statuses[i].State.Running == nil:
		return notRunning
	case p.Metadata.DeletionTimestamp != "":
		return terminating
	case !slices.Contains(p.Status.Conditions, condition{Type: "Ready", Status: "True"}):
		return unready
	default:
		return ready
	}
}

func isNode(c container) bool { return c.Name == nodeContainer }

func (k kubectl) pods(ctx context.Context, flags ...string) ([]pod, error) {
	out, err := k.output(ctx, slices.Concat([]string{"get", "pods", "--output=json"}, flags)...)
	if err != nil {
		return nil, err
	}
	var list struct{ Items []pod }
	if err := json.Unmarshal(out, &list); err != nil {
		return nil, fmt.Errorf("list pods: %w", err)
	}
	return list.Items, nil
}

// findGateway returns the healthiest pod with the API gateway of a release, or of the only node in the namespace. It
// never chooses among several nodes, not even the one that runs.
func (k kubectl) findGateway(ctx context.Context, release string) (pod, error) {
	pods, err := k.pods(ctx, "--selector="+componentLabel+" in (api-gateway,node)")
	if err != nil {
		return pod{}, err
	}
	var gateways []pod
	var releases []string
	for _, p := range pods {
		own := p.Metadata.Labels[releaseLabel]
		isSelected := release == "" || release == own
		if isSelected && slices.ContainsFunc(p.Spec.Containers, isNode) {
			gateways = append(gateways, p)
			releases = append(releases, own)
		}
	}
	slices.Sort(releases)
	releases = slices.Compact(releases)
	switch len(releases) {
	case 0:
		return pod{}, errNoNode
	case 1:
		return slices.MaxFunc(gateways, func(a, b pod) int { return cmp.Compare(a.health(), b.health()) }), nil
	default:
		return pod{}, fmt.Errorf("%w: %s", errSeveralNodes, strings.Join(releases, ", "))
	}
}
