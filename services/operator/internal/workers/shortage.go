package workers

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/actor"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// Reasons of GPUAvailable that end by themselves.
const (
	reasonStarting = "Starting"
	reasonProbing  = "Probing"
)

// reportInterval is well within the 30 seconds for which the node keeps a report.
const reportInterval = 5 * time.Second

// reportShortages tells the node why no GPU worker is ready for its work, until ctx ends. The node cannot see that.
func reportShortages(ctx context.Context, c *cluster.Client, n *node.Node) {
	for range actor.Every(ctx, reportInterval) {
		if err := reportShortage(ctx, c, n.Latest()); err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "reporting the GPU shortage failed")
		}
	}
}

func reportShortage(ctx context.Context, c *cluster.Client, snapshot *node.Snapshot) error {
	isWaiting := snapshot.Available() == nil && snapshot.Work.GetLabelsToInitialize() > 0
	if !isWaiting {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, reportInterval)
	defer cancel()
	var all api.WorkerPoolList
	if err := c.List(ctx, &all); err != nil {
		return err
	}
	report := shortageOf(slices.DeleteFunc(all.Items, func(pool api.WorkerPool) bool {
		return pool.Spec.Release != c.Release || pool.Spec.GPU == nil
	}))
	if report == nil {
		return nil
	}
	_, err := snapshot.Actions.ReportGPUShortage(ctx, report)
	return err
}

// shortageOf returns the report for the pools with GPU workers; nil if one has a ready worker, or has no condition yet.
func shortageOf(pools []api.WorkerPool) *pb.ReportGPUShortageRequest {
	if len(pools) == 0 {
		return &pb.ReportGPUShortageRequest{Reason: "no WorkerPool of this release has spec.gpu"}
	}
	report := new(pb.ReportGPUShortageRequest)
	var reasons []string
	for n := range pools {
		c := meta.FindStatusCondition(pools[n].Status.Conditions, api.GPUAvailable)
		if c == nil || c.Status == metav1.ConditionTrue {
			return nil
		}
		report.Starting = report.Starting || c.Reason == reasonStarting || c.Reason == reasonProbing
		reasons = append(reasons, fmt.Sprintf("workerpool/%s: %s", pools[n].Name, c.Message))
	}
	slices.Sort(reasons)
	report.Reason = strings.Join(reasons, ". ")
	return report
}
