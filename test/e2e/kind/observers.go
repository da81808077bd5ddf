package kind

import (
	"os"
	"path/filepath"
	"strings"
)

// loadObservers gets the images of Prometheus and Grafana.
func (n Network) loadObservers() {
	const prometheus = "smeshery-prometheus:kind"
	n.buildAddOn(prometheus, "deploy/kind/prometheus.Dockerfile")
	n.load(n.firstServer, prometheus)
	grafana, isSet := os.LookupEnv("GRAFANA_IMAGE")
	if !isSet {
		grafana = "docker.io/grafana/grafana:12.1.0"
	}
	if grafana == "" || !n.succeeds("docker", "exec", n.firstServer, "timeout", "300", "crictl", "pull", grafana) {
		n.t.Logf("continuing without Grafana: GRAFANA_IMAGE %q is not available", grafana)
		grafana = ""
	}
	n.write("grafana-image", grafana)
}

func (n Network) installObservers() {
	files, err := filepath.Glob("deploy/monitoring/dashboards/*.json")
	n.check(err)
	dashboards := object{}
	for _, file := range files {
		dashboards[strings.TrimSuffix(filepath.Base(file), ".json")] = n.read(file)
	}
	values := n.write("observers.json", n.encode(object{
		"tag":        n.tag,
		"grafana":    n.read(n.path("grafana-image")),
		"dashboards": dashboards,
		"network":    n.read(n.path("network/config.json")),
		"nodes":      n.releases(),
		"scraped":    n.scraped(),
		"rules":      n.read("deploy/monitoring/rules/smeshery.rules.yml"),
	}))
	n.helm("upgrade", "--install", "observers", "deploy/kind/observers", "--values="+values)
}

// scraped returns the headless Services with the labels of their targets, as the chart's ServiceMonitor has them.
func (n Network) scraped() (targets []object) {
	var services struct {
		Items []struct {
			Metadata struct {
				Name, Namespace string
				Labels          map[string]string
			}
			Spec struct {
				ClusterIP string
				Ports     []object
			}
		}
	}
	n.decode(n.kubectl("get", "services", "-A", "-l", "app.kubernetes.io/name=smeshery", "--output=json"), &services)
	for _, s := range services.Items {
		hasMetrics := s.Spec.ClusterIP == "None" && len(s.Spec.Ports) > 0
		if !hasMetrics || !strings.HasPrefix(s.Metadata.Namespace, n.namespace) {
			continue
		}
		network := s.Metadata.Labels[instanceLabel]
		role := s.Metadata.Labels["smeshery.io/network-service"]
		if strings.HasPrefix(role, "bootnode-") {
			network += "-" + role
		}
		host := s.Metadata.Name + "." + s.Metadata.Namespace
		targets = append(targets, object{"service": host, "networkService": role, "network": network})
	}
	return targets
}

// observerCommand returns a subcommand of `smeshery testnet` for the observer.
func (n Network) observerCommand(args ...string) []string {
	command := append(n.kubectlCommand("exec", "observer-0", "--", "smeshery", "testnet"), args...)
	return append(command, "--data-dir=/data")
}

// row is a node in `smeshery testnet status`.
type row struct {
	Synced          bool
	Layer, Rewarded uint32
	Memory, CPU     float64
}

// table returns nothing while the observer does not run.
func (n Network) table() (rows []row) {
	if out, err := n.try(n.observerCommand("status", "--json")...); err == nil {
		n.decode(out, &rows)
	}
	return rows
}

func currentLayer(rows []row) (layer uint32) {
	for _, r := range rows {
		layer = max(layer, r.Layer)
	}
	return layer
}

func (n Network) awaitAgreement() {
	n.t.Helper()
	n.await("all nodes agree on all layers", func() bool { return n.succeeds(n.observerCommand("compare")...) })
}

// Status shows the pods and the nodes, and fails if nodes differ.
func (n Network) Status() {
	if !n.isCreated() {
		n.t.Fatalf("there is no network; make kind creates it")
	}
	n.t.Logf("%s\n", n.kubectl("get", "pods", "--all-namespaces", "-l", "app.kubernetes.io/name=smeshery"))
	n.t.Logf("%s\n", n.kubectl("get", "smeshery"))
	n.t.Logf("%s\n", n.run(n.observerCommand("status")...))
	n.t.Logf("%s", n.run(n.observerCommand("compare")...))
}
