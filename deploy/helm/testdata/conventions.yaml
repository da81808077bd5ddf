# Values that the chart must merge with its own, or keep from the operator's workers.
mode: split
toolbox: true
global: {commonLabels: {team: a}}
image:
  digest: sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
  digests: {smeshery-full: "sha256:bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb"}
podLabels: {tier: b}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 1, podAffinityTerm: {topologyKey: rack, labelSelector: {matchLabels: {app: noisy}}}}
securityContext: {supplementalGroups: [7], fsGroup: 7}
containerSecurityContext: {runAsGroup: 8}
extraEnv: [{name: TZ, value: UTC}, {name: HTTPS_PROXY, valueFrom: {secretKeyRef: {name: proxy, key: url}}}]
extraEnvFrom: [{configMapRef: {name: site}}]
podDnsConfig: {options: [{name: ndots, value: "2"}]}
operator: {enabled: true, podLabels: {own: c}}
services:
  state: {topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}]}
api:
  service: {type: LoadBalancer, loadBalancerSourceRanges: [192.0.2.0/24]}
  ingress: {host: api.example, tlsSecret: api, ingressClassName: public}
  grpcIngress: {host: grpc.example}
networkServices:
  poets: {instances: {main: {ingress: {host: poet.example}}}}
