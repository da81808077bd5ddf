kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes:
  - role: control-plane
    extraPortMappings:
      - {listenAddress: 127.0.0.1, hostPort: 30092, containerPort: 30092} # gRPC API of node-0
      - {listenAddress: 127.0.0.1, hostPort: 30070, containerPort: 30070} # JSON API of node-0
      - {listenAddress: 127.0.0.1, hostPort: 30010, containerPort: 30010} # PoET
      - {listenAddress: 127.0.0.1, hostPort: 30090, containerPort: 30090} # Prometheus
