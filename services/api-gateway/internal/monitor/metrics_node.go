package monitor

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/store"
)

const (
	// nodeIDInterval is how often the id is read, so that all gateways soon agree again after a restore.
	nodeIDInterval = time.Minute
	// nodeIDTimeout is how long a scrape waits for Postgres.
	nodeIDTimeout = time.Second
	nodeIDBytes   = 6
)

var nodeInfoDesc = prometheus.NewDesc("smeshery_api_gateway_node_info",
	"Always 1; the label is derived from the database, so it is the same on all of a node's gateways.",
	[]string{"node_id"}, nil)

// nodeInfo exports an id of the node, by which an alert detects that Prometheus has the same label for several nodes.
type nodeInfo struct {
	monitor *Monitor

	mu     sync.Mutex
	id     string
	readAt time.Time
}

// Describe implements prometheus.Collector.
func (*nodeInfo) Describe(ch chan<- *prometheus.Desc) { ch <- nodeInfoDesc }

// Collect implements prometheus.Collector.
func (c *nodeInfo) Collect(ch chan<- prometheus.Metric) {
	c.mu.Lock()
	defer c.mu.Unlock()
	snapshot := c.monitor.Last()
	canRead := snapshot != nil && snapshot.Available(Postgres)
	if canRead && time.Since(c.readAt) >= nodeIDInterval {
		c.read()
	}
	if c.id != "" {
		ch <- prometheus.MustNewConstMetric(nodeInfoDesc, prometheus.GaugeValue, 1, c.id)
	}
}

// read keeps the last id if Postgres fails, which the status reports.
func (c *nodeInfo) read() {
	ctx, cancel := context.WithTimeout(context.Background(), nodeIDTimeout)
	defer cancel()
	c.readAt = time.Now()
	database, err := store.Identity(ctx, c.monitor.node.DB)
	if err != nil {
		return
	}
	hash := sha256.Sum256([]byte(database))
	c.id = hex.EncodeToString(hash[:nodeIDBytes])
}
