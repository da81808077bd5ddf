// Package monitoringtest runs the queries of dashboards and alerts in a Prometheus that scrapes live
// processes, to find panels without data and rules that do not evaluate.
//
// Start starts a Prometheus on a random port of the loopback address. Panels and Rules work with
// any Prometheus.
package monitoringtest
