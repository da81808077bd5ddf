// Package monitoring defines the monitoring of Smeshery: Grafana dashboards, Prometheus alerts, and their inhibition in
// Alertmanager.
//
// `make generate` generates the files for operators:
//
//	dashboards/*.json              Grafana dashboards; the data source is a variable
//	rules/smeshery.rules.yml       alerts for Prometheus
//	alertmanager/alertmanager.yml  routes and inhibit rules, from the tree of problems
//
// The targets with the same value of the label "network" are one node. A query either keeps the nodes apart, or it is
// a summary, which shows the worst node. No query returns a series of another program. A node finds its problems
// itself: package problems has their thresholds, texts and causes.
//
// Package monitoringtest runs all queries in a real Prometheus, and package inventory lists all metrics.
package monitoring

//go:generate go run ../../tools/monitoringgen .
