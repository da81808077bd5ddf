# What people set in every chart. The classes and the objects that it names exist in no cluster.
global:
  imageRegistry: mirror.example
  imagePullSecrets: [{name: mirror}]
  commonLabels: {team: a}
priorityClassName: high
revisionHistoryLimit: 0
hostUsers: false
imagePullSecrets: [registry]
resources: {requests: {cpu: 7m}, limits: {cpu: 2, memory: 1G}}
podLabels: {tier: b}
podAnnotations: {note: c}
deploymentAnnotations: {reload: "true"}
nodeSelector: {rack: "7"}
tolerations: [{operator: Exists}]
affinity:
  nodeAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 1, preference: {matchExpressions: [{key: cores, operator: Exists}]}}
topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}]
runtimeClassName: sandbox
securityContext: {runAsUser: null, supplementalGroups: [7]}
containerSecurityContext: {readOnlyRootFilesystem: false}
extraEnv: [{name: TZ, value: UTC}]
extraEnvFrom: [{configMapRef: {name: site}}]
extraArgs: [--log-level=debug]
extraContainers: [{name: sidecar, image: sidecar, resources: {requests: {cpu: 1m, memory: 1Mi}, limits: {cpu: 1, memory: 1Gi}}}]
volumes: [{name: trust, configMap: {name: trust}}, {name: password, secret: {secretName: password}}]
volumeMounts: [{name: trust, mountPath: /trust}, {name: password, mountPath: /password}]
podDnsPolicy: None
podDnsConfig: {nameservers: [192.0.2.53]}
hostAliases: [{ip: 192.0.2.1, hostnames: [a.example]}]
startupProbe: {failureThreshold: 9}
livenessProbe: {enabled: false}
storageClass: fast
https_proxy: http://proxy.example:3128
no_proxy: .example
serviceAccount: {name: ours, annotations: {role: d}}
serviceLabels: {kind: e}
serviceAnnotations: {pool: f}
serviceIPFamilyPolicy: PreferDualStack
ingressClassName: public
