# These values have the names of release 0.2.0. The present names are in cluster/conventions.yaml.
mode: split
toolbox: true
commonLabels: {team: a}
image:
  digest: sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
  digests: {smeshery-full: "sha256:bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb"}
pods:
  labels: {tier: b}
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 1, podAffinityTerm: {topologyKey: rack, labelSelector: {matchLabels: {app: noisy}}}}
  securityContext: {supplementalGroups: [7], fsGroup: 7}
  containerSecurityContext: {runAsGroup: 8}
  env: [{name: TZ, value: UTC}, {name: HTTPS_PROXY, valueFrom: {secretKeyRef: {name: proxy, key: url}}}]
  envFrom: [{configMapRef: {name: site}}]
  dnsConfig: {options: [{name: ndots, value: "2"}]}
operator: {enabled: true, labels: {own: c}}
services:
  state: {topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}]}
api:
  service: {type: LoadBalancer, loadBalancerSourceRanges: [192.0.2.0/24]}
  ingress: {host: api.example, tlsSecret: api, ingressClass: public}
  grpcIngress: {host: grpc.example}
networkServices:
  poets: {instances: {main: {ingress: {host: poet.example}}}}
