mode: split
workerPools:
  amd: {replicas: 4, openclProvider: 0, resources: {limits: {amd.com/gpu: 1}}}
  cpu: {nodeSelector: {disks: many}}
