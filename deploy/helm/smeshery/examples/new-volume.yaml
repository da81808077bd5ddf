# For `kubectl create` in the workers' namespace: makes a new and EMPTY network volume writable for a storage worker, and exits.
# Never use it on a volume with data: Kubernetes would change the group and the mode of all its files.
apiVersion: batch/v1
kind: Job
metadata: {generateName: new-volume-}
spec:
  ttlSecondsAfterFinished: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: {fsGroup: 65532, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: exit
          image: registry.example/spacemesh/smeshery:1.0.0 # yours
          args: [version]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: disk, mountPath: /disk}]
      volumes: [{name: disk, persistentVolumeClaim: {claimName: network-1}}] # yours
