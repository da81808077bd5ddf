package faults

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

const (
	poll     = 2 * time.Second
	patience = 4 * epoch
)

// status returns nil while the node does not reply.
func (s *site) status() *pb.Status {
	ctx, cancel := context.WithTimeout(s.Context(), layer)
	defer cancel()
	status, _ := s.api.GetStatus(ctx, new(pb.GetStatusRequest))
	return status
}

func find(all []*pb.Problem, name string) *pb.Problem {
	if i := slices.IndexFunc(all, func(p *pb.Problem) bool { return p.Alert == name }); i >= 0 {
		return all[i]
	}
	return nil
}

func describe(status *pb.Status) string {
	var text strings.Builder
	fmt.Fprintf(&text, "layer %d\n", status.GetLayer())
	for kind, all := range map[string][]*pb.Problem{"problem": status.GetProblems(), "notice": status.GetNotices()} {
		for _, p := range all {
			fmt.Fprintf(&text, "%s %s: %s (%s)\n", kind, p.Alert, p.Summary, p.Detail)
			for _, consequence := range p.Consequences {
				fmt.Fprintf(&text, "    %s: %s (%s)\n", consequence.Alert, consequence.Summary, consequence.Detail)
			}
		}
	}
	return text.String()
}

// watch reads the status until stop is called. That fails the test if another problem than these was at the top.
func (s *site) watch(allowed ...string) (stop func()) {
	wrong := make(map[string]string)
	group, ctx := actor.NewGroup(s.Context())
	group.Spawn(func() {
		for range actor.Every(ctx, poll) {
			status := s.status()
			for _, p := range status.GetProblems() {
				if !slices.Contains(allowed, p.Alert) && wrong[p.Alert] == "" {
					wrong[p.Alert] = describe(status)
				}
			}
		}
	})
	stop = sync.OnceFunc(func() {
		group.Stop()
		for name, status := range wrong {
			s.Errorf("%s stood at the top, in %s", name, status)
		}
	})
	s.Cleanup(stop)
	return stop
}

// passEpoch waits until the node's clock has passed a whole epoch.
func (s *site) passEpoch() {
	var first uint32
	s.Await("an epoch has passed", func() bool {
		now := s.status().GetLayer()
		if first == 0 {
			first = now
		}
		return now >= first+layersPerEpoch
	})
}

// requireSentences requires that a problem is written for a person.
func (s *site) requireSentences(p *pb.Problem) {
	for _, text := range []string{p.Summary, p.Detail, p.Resolution} {
		require.NotRegexp(s, `postdata: |rpc error|%!|\{[a-z]+\}|^on \S+$`, text)
	}
	require.Regexp(s, `^[A-Z0-9]`, p.Summary)
	require.Regexp(s, `\.$`, p.Resolution)
}
