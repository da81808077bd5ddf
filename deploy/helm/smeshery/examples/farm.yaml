# For `kubectl apply`, beside a release "node" with the operator: a machine with two disks, GPUs on other machines, and
# 32 identities.

# One volume and one claim for each disk. Its file system is mounted at this path of the machine, and belongs to user 65532.
# With these annotations, Helm, Argo CD and Flux never delete them.
apiVersion: v1
kind: PersistentVolume
metadata:
  name: rack1-d1
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  local: {path: /mnt/d1}
  capacity: {storage: 18T}
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Retain
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [rack1]}]}]}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: rack1-d1-data
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec: {volumeName: rack1-d1, storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 18T}}}
---
apiVersion: v1
kind: PersistentVolume
metadata:
  name: rack1-d2
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  local: {path: /mnt/d2}
  capacity: {storage: 18T}
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Retain
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [rack1]}]}]}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: rack1-d2-data
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec: {volumeName: rack1-d2, storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 18T}}}
---
apiVersion: smeshery.io/v1alpha1
kind: WorkerPool
metadata: {name: gpus}
spec:
  release: node
  gpu:
    minMemory: 4Gi
    runtimeClassName: nvidia
    tolerations: [{key: nvidia.com/gpu, operator: Exists}]
    resources: {requests: {cpu: 1, memory: 1Gi}, limits: {nvidia.com/gpu: 1}}
  # Optional: the cores of the GPU machines help in each cycle gap.
  k2pow:
    workers: 2
    nodeSelector: {nvidia.com/gpu.present: "true"}
    tolerations: [{key: nvidia.com/gpu, operator: Exists}]
---
apiVersion: smeshery.io/v1alpha1
kind: StorageWorker
metadata: {name: rack1}
spec:
  release: node
  disks:
    - {name: d1, claim: rack1-d1-data}
    - {name: d2, claim: rack1-d2-data}
---
apiVersion: smeshery.io/v1alpha1
kind: IdentitySet
metadata: {name: farm}
spec:
  release: node
  replicas: 32
  units: 16
  # It divides each disk among the node's PoET schedules.
  schedule: auto
