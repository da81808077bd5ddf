# GPU workers on AMD cards, for `kubectl apply` beside a release "node" with the operator.
#
# 1. The cluster needs the kernel module amdgpu, and AMD's device plugin.
# 2. Build an image with ROCm from Debian 13. Its compiler needs clang's headers, and knows cards up to the RX 7000 series:
#      make images-push REGISTRY=registry.example/spacemesh TAG=1.0.0-amd \
#        OPENCL_RELEASE="trixie" OPENCL_DRIVERS="rocm-opencl-icd libclang-common-17-dev"
# 3. Upgrade the release with render-group-values.yaml, so that the workers may open /dev/kfd and /dev/dri/renderD*.
apiVersion: smeshery.io/v1alpha1
kind: WorkerPool
metadata: {name: amd}
spec:
  release: node
  gpu:
    image: registry.example/spacemesh/smeshery-opencl:1.0.0-amd
    minMemory: 4Gi
    tolerations: [{key: amd.com/gpu, operator: Exists}]
    # A server runs one worker, so this is the number of GPUs in each of your servers.
    resources: {requests: {cpu: 1, memory: 1Gi}, limits: {amd.com/gpu: 8}}
