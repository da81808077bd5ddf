apiVersion: v2
name: network
description: What the nodes of `make kind` share; the script `up` sets all values
version: 0.1.0
