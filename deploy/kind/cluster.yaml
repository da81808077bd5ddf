kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes:
  # With all volumes, and without an OpenCL device.
  - role: control-plane
    kubeadmConfigPatches: ["{kind: InitConfiguration, nodeRegistration: {taints: []}}"]
    extraPortMappings:
      - {listenAddress: 127.0.0.1, hostPort: 30092, containerPort: 30092} # gRPC API of node-0
      - {listenAddress: 127.0.0.1, hostPort: 30070, containerPort: 30070} # JSON API of node-0
      - {listenAddress: 127.0.0.1, hostPort: 30088, containerPort: 30088} # console of node-0
      - {listenAddress: 127.0.0.1, hostPort: 30010, containerPort: 30010} # PoET
      - {listenAddress: 127.0.0.1, hostPort: 30090, containerPort: 30090} # Prometheus
      - {listenAddress: 127.0.0.1, hostPort: 30030, containerPort: 30030} # Grafana
  # With PoCL as its device, and tainted as Kubernetes nodes with GPUs are.
  - role: worker
    labels: {opencl: pocl}
    kubeadmConfigPatches: ["{kind: JoinConfiguration, nodeRegistration: {taints: [{key: opencl, effect: NoSchedule}]}}"]
# A test writes the address of its registry into that directory.
containerdConfigPatches:
  - |-
    [plugins."io.containerd.grpc.v1.cri".registry]
      config_path = "/etc/containerd/certs.d"
