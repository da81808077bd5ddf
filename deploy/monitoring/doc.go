// Package monitoring defines the monitoring of Smeshery: Grafana dashboards and Prometheus alerts.
//
// `make generate` generates the files for operators:
//
//	dashboards/*.json         Grafana dashboards; the data source is a variable
//	rules/smeshery.rules.yml  alerts for Prometheus
//
// Several networks can share a Prometheus if their targets have a label "network". A node
// finds its problems itself: package problems has their thresholds and texts.
//
// Package monitoringtest runs all queries in a live Prometheus, and package inventory lists all metrics.
package monitoring

//go:generate go run ../../tools/monitoringgen .
