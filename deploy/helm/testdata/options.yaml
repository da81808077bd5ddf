# Options of both modes.
image: {registry: registry.example, tag: "1.2"}
imagePullSecrets: [registry]
toolbox: true
stopped: true
nodeSelector: {rack: "7"}
tolerations: [{operator: Exists}]
podAnnotations: {team: a}
storageClass: fast
priorityClassName: high
p2p: {keySecret: peers, serveBandwidth: 12500000, service: {type: NodePort, nodePort: 31513}}
networkServices: {bootstrap: {enabled: true}, poets: {instances: {main: {}}}}
certificateSecret: node
postServices: {caSecret: post-services, service: {type: LoadBalancer, annotations: {pool: inner}}}
privateAPI: {caSecret: operators}
operator: {certificateSecret: operator}
serviceMonitor: {enabled: true, labels: {release: prometheus}}
config: {logging: {log-encoder: json}, p2p: {min-peers: 30}}
