# GPU workers on NVIDIA cards, for `kubectl apply` beside a release "node" with the operator.
#
# The cluster needs NVIDIA's driver and device plugin, for example from the GPU Operator. The release's image works as
# it is, because the container runtime mounts the driver.
apiVersion: smeshery.io/v1alpha1
kind: WorkerPool
metadata: {name: nvidia}
spec:
  release: node
  gpu:
    minMemory: 4Gi
    # Delete this line if `kubectl get runtimeclass nvidia` finds none, as on GKE.
    runtimeClassName: nvidia
    tolerations: [{key: nvidia.com/gpu, operator: Exists}]
    # A server runs one worker, so this is the number of GPUs in each of your servers.
    resources: {requests: {cpu: 1, memory: 1Gi}, limits: {nvidia.com/gpu: 8}}
