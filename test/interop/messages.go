package interop

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/smeshery/smeshery/app/testnet"
)

// validations are the messages that a node has validated.
type validations struct{ accepted, rejected int }

// validated fails if a node rejected a message or an object that it fetched.
func (n *checker) validated(ctx context.Context) (string, error) {
	accepted := make(map[bool]int)
	var failures []error
	for _, m := range n.members() {
		page, err := m.metrics(ctx)
		v := validationsOf(m.Node, page)
		// Without accepted messages, a renamed metric would pass.
		unhealthy := v.rejected > 0 || v.accepted == 0
		if err == nil && unhealthy {
			err = fmt.Errorf("%d messages rejected, %d accepted; see %s", v.rejected, v.accepted, m.Process.Log)
		}
		if err != nil {
			failures = append(failures, fmt.Errorf("%s (%s): %w", m.Name, kind(m.Node), err))
		}
		accepted[m.GoSpacemesh] += v.accepted
	}
	return fmt.Sprintf("none was rejected; Smeshery accepted %d, go-spacemesh %d", accepted[false], accepted[true]),
		errors.Join(failures...)
}

// validationsOf reads them from a node's metrics; the metrics of go-spacemesh are in spec 08 §13.
func validationsOf(n testnet.Node, page string) validations {
	if n.GoSpacemesh {
		const gossip = "spacemesh_p2p_processed_messages_duration_count"
		dropped := sum(page, "spacemesh_p2p_dropped_connections_validation_reject", "") // also for fetched objects
		return validations{sum(page, gossip, `result="accept"`), max(sum(page, gossip, `result="reject"`), dropped)}
	}
	const gossip, rejected = "smeshery_gossip_peer_messages_total", `outcome="rejected"`
	return validations{
		sum(page, gossip, `outcome="accepted"`),
		sum(page, gossip, rejected) + sum(page, "smeshery_gossip_fetched_objects_total", rejected),
	}
}

// sum adds the series of a metric that have a label.
func sum(page, metric, label string) (total int) {
	for line := range strings.Lines(page) {
		if strings.HasPrefix(line, metric) && strings.Contains(line, label) {
			value, _ := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' ')+1:]), 64)
			total += int(value)
		}
	}
	return total
}

func (m member) metrics(ctx context.Context) (string, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+m.Metric+"/metrics", http.NoBody)
	if err != nil {
		return "", err
	}
	reply, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer func() { _ = reply.Body.Close() }()
	page, err := io.ReadAll(reply.Body)
	return string(page), err
}
