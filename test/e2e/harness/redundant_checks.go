package harness

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// Probe returns nil if a path of a replica, such as readyz, has the status 200.
func (r *Redundant) Probe(name, path string) error {
	_, err := r.Page(name, path)
	return err
}

// Page is Probe that also returns the text.
func (r *Redundant) Page(name, path string) (string, error) {
	text, err := ReadPage(r.replicas[name].metrics, path)
	if err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	return text, nil
}

// ReadPage returns the text of a path of an HTTP listener, if its status is 200.
func ReadPage(address, path string) (string, error) {
	reply, err := (&http.Client{Timeout: 2 * time.Second}).Get("http://" + address + "/" + path)
	if err != nil {
		return "", err
	}
	defer reply.Body.Close()
	text, err := io.ReadAll(reply.Body)
	if reply.StatusCode != http.StatusOK {
		return "", errors.New(string(bytes.TrimSpace(text)))
	}
	return string(text), err
}

// PIDs returns the process id of each replica.
func (r *Redundant) PIDs() map[string]int {
	pids := make(map[string]int)
	for name := range r.replicas {
		pids[name] = r.find(name)
	}
	return pids
}

// leases has the number of leases of each service that has any.
var leases = map[string]int{"activation": RedundantIdentities, "consensus": 1, "state": 1, "poet": 1}

// leasesBeside returns how many leases of a service other replicas than one hold. It includes those that one
// running replica of activation is passing to the other.
func (r *Redundant) leasesBeside(service, name string) int {
	return r.Count(service+".lease JOIN "+service+`.lease_holders USING (holder) WHERE split_part(holder, '/', 1) <> $1
		AND coalesce(released_at, expires_at)
			> now() - CASE WHEN name LIKE 'identity/%' THEN interval '4 s' ELSE '0' END`, name)
}

// Busiest returns the process of a component whose failure costs most: the replica with the most leases, or the NATS
// server that the leader of consensus uses.
func (r *Redundant) Busiest(component string) string {
	first := component + "-1"
	second := component + "-2"
	switch {
	case component == "primary" || component == "standby":
		return component
	case component == "nats":
		client := r.replicas[r.Busiest("consensus")].client
		for server := 2; server <= 3; server++ {
			sockets := exec.Command("ss", "-Htn", "state", "established", "dst", r.address(client, server))
			if OutputOf(r.t, sockets) != "" {
				return fmt.Sprint("nats-", server)
			}
		}
	case leases[component] > 0 && r.leasesBeside(component, first) > r.leasesBeside(component, second):
		return second
	}
	return first
}

// WorksWithout returns nil if all other replicas are ready and hold all leases, and the status knows that.
func (r *Redundant) WorksWithout(failed string) error {
	for _, service := range slices.Sorted(maps.Keys(leases)) {
		if n, all := r.leasesBeside(service, failed), leases[service]; n != all {
			return fmt.Errorf("%s holds %d of %d leases", service, n, all)
		}
	}
	for name := range r.replicas {
		if name != failed {
			// Leases were counted above.
			if err := r.Probe(name, "readyz"); err != nil && !strings.Contains(err.Error(), "not acquired") {
				return err
			}
		}
	}
	status, err := r.StatusWithout(failed)
	for _, s := range status.GetServices() {
		unexpectedError := failed == "" && s.Error != ""
		if s.UnavailableSince != nil || unexpectedError {
			return fmt.Errorf("the status has %v", s)
		}
	}
	return err
}

// StatusWithout returns the status from a gateway that has not failed.
func (r *Redundant) StatusWithout(failed string) (*pb.Status, error) {
	name := "api-gateway-1"
	if name == failed {
		name = "api-gateway-2"
	}
	conn := operatorAt(r.t, r.replicas[name].private, r.dirOf(name))
	defer conn.Close()
	ctx, cancel := context.WithTimeout(r.t.Context(), 5*time.Second)
	defer cancel()
	return pb.NewNodeServiceClient(conn).GetStatus(ctx, new(pb.GetStatusRequest))
}
