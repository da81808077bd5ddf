apiVersion: v2
name: smeshery-monitoring
description: Alerts and dashboards for all Smeshery nodes of a cluster
type: application
# A release replaces these versions by its own.
version: 0.4.0
appVersion: 0.4.0
