package testnet

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
)

// usageQuery sums the processes of each node. The label network names the node, as in the alerts.
const usageQuery = `sum by (network, __name__) ` +
	`({__name__=~"process_resident_memory_bytes|process_cpu_seconds_total"})`

// maxUsageReply is far more than the series of the largest network need.
const maxUsageReply = 1 << 20

// readUsage returns what the processes of each node use, by the node's name, from the Prometheus at a URL.
func readUsage(ctx context.Context, prometheus string) (map[string]stat, error) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	address := prometheus + "/api/v1/query?query=" + url.QueryEscape(usageQuery)
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return nil, err
	}
	reply, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	defer func() { _ = reply.Body.Close() }()
	var body struct {
		Data struct {
			Result []struct {
				Metric map[string]string
				// Value has a time, and a number as text.
				Value [2]any
			}
		}
	}
	if err := json.NewDecoder(io.LimitReader(reply.Body, maxUsageReply)).Decode(&body); err != nil {
		return nil, fmt.Errorf("invalid response from Prometheus: %w", err)
	}
	all := make(map[string]stat)
	for _, series := range body.Data.Result {
		value, _ := strconv.ParseFloat(fmt.Sprint(series.Value[1]), 64) // 0 is shown as unknown
		used := all[series.Metric["network"]]
		if series.Metric["__name__"] == "process_cpu_seconds_total" {
			used.cpu = value
		} else {
			used.memory = int64(value)
		}
		all[series.Metric["network"]] = used
	}
	return all, nil
}
