apiVersion: v2
name: smeshery-monitoring
description: Alerts and dashboards for all Smeshery nodes of a cluster
type: application
version: 0.1.0
