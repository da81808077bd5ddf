# The test sets the tag.
apiVersion: v1
kind: Pod
metadata: {name: post-service}
spec:
  automountServiceAccountToken: false
  containers:
    - name: post-service
      image: smeshery-full:TAG
      command:
        - bash
        - -ec
        - |
          cp -r /data/node/post/*/ /tmp/post
          exec smeshery run post-service --dir /tmp/post $(smeshery post flags --preset fastnet) \
            --address https://node-2-post-services:9095 --ca-cert /tls/ca.crt --cert /tls/client.crt --key /tls/client.key
      securityContext: {runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}
      volumeMounts: [{name: data, mountPath: /data, readOnly: true}, {name: tls, mountPath: /tls}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data-node-2-node-0}}, {name: tls, secret: {secretName: node-2-post}}]
