// Package monitoring defines the monitoring of Smeshery: Grafana dashboards, Prometheus alerts
// and the runbook for them.
//
// `make generate` generates the files for operators:
//
//	dashboards/*.json         Grafana dashboards; the data source is a variable
//	rules/smeshery.rules.yml  alerts for Prometheus
//	runbook.md                an entry for every problem
//
// Several networks can share a Prometheus if their targets have a label "network". A node
// finds its problems itself: package problems has their thresholds and texts.
//
// Package check runs all queries in a live Prometheus.
package monitoring

//go:generate go run ./generate .
