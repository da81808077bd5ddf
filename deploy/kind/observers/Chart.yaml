apiVersion: v2
name: observers
description: What watches the network of `make kind`; test/e2e/kind sets all values
version: 0.1.0
