# GPU workers on Intel cards, for `kubectl apply` beside a release "node" with the operator.
#
# 1. The cluster needs the kernel module i915, and Intel's GPU device plugin.
# 2. Build an image with Intel's driver from Debian 12. Its compiler knows the cards up to the Arc A-series:
#      make images-push REGISTRY=registry.example/spacemesh TAG=1.0.0-intel OPENCL_DRIVERS="intel-opencl-icd"
# 3. Upgrade the release with render-group-values.yaml, so that the workers may open /dev/dri/renderD*.
apiVersion: smeshery.io/v1alpha1
kind: WorkerPool
metadata: {name: intel}
spec:
  release: node
  gpu:
    image: registry.example/spacemesh/smeshery-opencl:1.0.0-intel
    minMemory: 4Gi
    tolerations: [{key: gpu.intel.com/i915, operator: Exists}]
    # A server runs one worker, so this is the number of GPUs in each of your servers. An integrated GPU also uses a
    # quarter of the memory that is available to its pod, so give that pod a memory request and an equal limit.
    resources: {requests: {cpu: 1, memory: 1Gi}, limits: {gpu.intel.com/i915: 1}}
