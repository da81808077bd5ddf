apiVersion: v2
name: observers
description: What watches the network of `make kind`; the script `up` sets all values
version: 0.1.0
