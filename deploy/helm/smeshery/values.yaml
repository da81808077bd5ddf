# One release is one Spacemesh node. It can also run the services of a network: see networkServices.
# The guide is docs/operations/kubernetes.md. RELEASE stands for the release's name, or for fullnameOverride.

# single: one pod with all services, Postgres and NATS. split: pods for each service.
# It cannot be changed later.
mode: single
# The content of the network's config.json: add --set-file networkFile=config.json. Pods refuse a file that has more than
# the parameters of a network.
networkFile: ""
# The content of the network's schedules.json, if it has PoETs with other phases: add --set-file schedulesFile=schedules.json.
schedulesFile: ""
# Instead of networkFile: the preset mainnet, testnet, fastnet or standalone, whose parameters config can change.
network: ""
# The address that receives the rewards of identities without their own. It is required, unless identities.count is 0 and the operator is off.
coinbase: ""
# More settings, by section, as `smeshery config print` lists them. Other values for those that the chart sets are refused.
# The operator's workers get the network's settings from the node, and their own settings from their extraArgs.
config: {}

identities:
  # Keys are created until there are this many. A lower number removes none. null is 1 in mode single, and 0 in mode split.
  count: null
  # Size of new PoST data for each; on mainnet a unit has 64 GiB. null is 4, or with networkFile the least that the network allows.
  units: null
  # Key files whose data this node initializes. The others wait for remote post-services.
  initialize: ["*"]

# Encrypted backups of the keys and their signing records: see docs/operations/backups.md.
backup:
  # Your public keys of age, as `age-keygen` prints them. Each of their private keys opens a backup.
  recipients: []
  # A place outside of the cluster, for this node alone: s3://BUCKET/PREFIX?endpoint=URL&region=REGION. Empty is off.
  destination: ""
  # A Secret whose entry `credentials` has the format of ~/.aws/credentials. Empty uses the pod's role in AWS.
  credentialsSecret: ""
  # The time between two backups. A new key is backed up within a minute.
  interval: 1h

# The history with which a node without one starts: see docs/operations/snapshots.md.
snapshot:
  # An http or https URL of a snapshot that you trust; it may be compressed with zstd. Empty syncs from the genesis.
  url: ""
  # The SHA-256 of that file, as for `smeshery node snapshot import --sha256`. An http URL requires it.
  sha256: ""
  # In mode split: a temporary volume for the download and the decompressed file. Empty uses the disk of the
  # Kubernetes node. Mode single uses its own volume.
  storage: ""

image:
  # Where `make images-push` has pushed the images, such as registry.example/spacemesh.
  registry: ""
  # The name of the image smeshery, below the registry unless it begins with a host. The other images add -full, -opencl
  # and -operator to it. Mode single uses a name that does not end with smeshery as it is, for smeshery-full.
  repository: smeshery
  # Default: the chart's appVersion.
  tag: ""
  # Pins the image of the node's services, as sha256:HASH. That is smeshery-full in mode single, and smeshery in mode split.
  digest: ""
  # Pins the other images by name: smeshery, smeshery-full, smeshery-opencl and smeshery-operator.
  digests: {}
  # Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent

# A deleted namespace keeps the volumes with keys and PoST data until you delete their claims. The policy that does this
# is outside of the namespace, so turn it off if you may not create it. Those of the operator are always kept.
retainKeys: true

# Stops all services of the node, for restores and imports. Postgres and NATS of mode split, bootnodes, PoETs and the certifier continue.
stopped: false
# Starts a pod with a shell, the keys and the credentials of the database's owner, for `smeshery identity`.
# Mode single has it only while it is stopped: its own pod has all of that. It is placed like services.activation or single.
toolbox: false

# As in other charts. A parent chart passes these on.
global:
  # Replaces the host of every image, for a mirror.
  imageRegistry: ""
  # Secrets for the registry, in addition to imagePullSecrets.
  imagePullSecrets: []
  # More labels of all objects and pods.
  commonLabels: {}
  # Without create, you provide the operator's roles and their bindings.
  rbac: {create: true}

# The label app.kubernetes.io/name. Names then begin with the release's name and this one. It cannot be changed later.
nameOverride: ""
# The start of all names, instead of the release's name. More than 24 characters are cut, and get a hash. It cannot be changed later.
fullnameOverride: ""
# The namespace of the node, for use in a parent chart. Empty is the release's.
namespace: ""
# Pods reach Services as NAME.NAMESPACE.svc, which works in every cluster. A domain such as cluster.local is added to these names.
clusterDomain: ""

# The values from here to storageClass apply to all pods, also to the Job, the test and the operator's workers. Each kind
# of pod accepts them too, and its own image. Its maps are merged over these, and its lists replace these.
# This one has the requests and limits of every container. The default requests fit a network of mainnet's size: see "Sizing" in the guide.
resources: {}
# More labels of the pods.
podLabels: {}
# Of the pods.
podAnnotations: {}
# Of the Deployments and StatefulSets.
deploymentAnnotations: {}
# Secrets for the registry, as names or as in a pod's spec.
imagePullSecrets: []
# As in a pod's spec.
nodeSelector: {}
# As in a pod's spec.
tolerations: []
# As in a pod's spec. It is added to the chart's own rules.
affinity: {}
# As in a pod's spec, instead of the chart's own. One without a labelSelector counts the replicas of each service.
topologySpreadConstraints: []
# As in a pod's spec.
runtimeClassName: ""
# Empty creates a class with the value 1000. The pods of a WorkerPool do not get that class, so that they are evicted first.
priorityClassName: ""
# As in a pod's spec; null is the default of Kubernetes.
hostUsers: null
# Of the pods; null removes an entry. The operator's workers get no fsGroup. Without OnRootMismatch, each mount would open
# keys and databases to the group, and the node would refuse them.
securityContext: {runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
# Of all containers.
containerSecurityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
# No pod but the operator's own needs a token. That pod always has one, and the operator's workers never do.
automountServiceAccountToken: false
# As in a pod's spec. The node would take the variables of a Service named smeshery for settings.
enableServiceLinks: false
# More variables of all containers. The operator's workers do not get those from Secrets.
extraEnv: []
# As envFrom in a container's spec. The operator's workers do not get it.
extraEnvFrom: []
# More flags of `smeshery run`, for the node's services and its storage and k2pow workers. Other pods get only their own extraArgs.
extraArgs: []
# More containers, as in a pod's spec. The Job and the test do not get them, because those pods must end.
extraContainers: []
# More volumes; a kind of pod adds its own. The operator's workers get only those of the types configMap, emptyDir and hostPath.
volumes: []
# More mounts of all containers; a kind of pod adds its own.
volumeMounts: []
# As dnsPolicy in a pod's spec.
podDnsPolicy: ""
# As dnsConfig in a pod's spec.
podDnsConfig: {}
# As in a pod's spec.
hostAliases: []
# Times and thresholds that differ from the chart's probe. With enabled: false there is no such probe.
startupProbe: {}
# As startupProbe.
livenessProbe: {}
# As startupProbe.
readinessProbe: {}
# Of the Deployments. By default a pod is stopped only when its successor is ready.
strategy: {}
# Of the Deployments and StatefulSets; null is the default of Kubernetes.
revisionHistoryLimit: null
# By default each service with several pods has a budget with maxUnavailable: 1. With enabled, all have one, or none. It also
# accepts minAvailable, maxUnavailable and unhealthyPodEvictionPolicy.
podDisruptionBudget: {}
# Of the volumes; empty is the cluster's default. Use block storage with a file system.
storageClass: ""

# The replicas of each of services, of the operator and of the certifier. Each can have its own replicas, or replicaCount.
replicaCount: 2

# HTTP_PROXY of all containers. Peers connect directly.
http_proxy: ""
# HTTPS_PROXY of all containers. For a webhook, add the proxy's port to webhook.egress.
https_proxy: ""
# NO_PROXY of all containers. With a proxy, the chart adds the domain of Services, and the API server for the operator.
no_proxy: ""

# Of all pods but the operator's own. It needs no permissions.
serviceAccount:
  # Creates it.
  create: true
  # Empty is RELEASE, or without create the account default.
  name: ""
  # Of the account.
  annotations: {}
  # More labels of the account.
  labels: {}
  # Gives the pods its token.
  automountServiceAccountToken: false

# Of all Services. Each value named service can add its own annotations and labels.
serviceAnnotations: {}
# More labels of all Services.
serviceLabels: {}
# The ipFamilyPolicy of all Services, such as PreferDualStack; empty is the cluster's default. All pods listen on IPv4 and IPv6.
serviceIPFamilyPolicy: ""
# The ipFamilies of all Services.
serviceIPFamilies: []
# The class of all Ingresses that have none of their own; empty is the cluster's default.
ingressClassName: ""

# More objects, as maps or as text. They can use the functions and the values of Helm's templates.
extraObjects: []

# Values of the Job that migrates the database in mode split, and imports a snapshot.
migration: {}
# Values of the pod of `helm test`.
test: {}

# The pod of mode single.
single:
  # For the database, the keys and all PoST data.
  storage: 512Gi

# The pods of mode split. Each accepts replicas, and the values of pods above, such as resources.
services:
  # Each replica is a peer in the network; its volume has its key.
  gossip: {storage: 1Gi}
  # One leader, and standbys.
  consensus: {}
  # One leader, and standbys.
  state: {}
  # Replicas divide the identities. Each has a volume with all keys. accessMode applies to the first volume, RELEASE-keys.
  activation: {storage: 1Gi, accessMode: ReadWriteOnce}
  # Without state.
  api-gateway: {}
  # Only with networkServices.bootstrap.enabled. All replicas serve the same documents, which are in the database.
  bootstrap: {}

# The definitions of the operator's resources. All releases of a cluster share them.
crds:
  # With the operator: installs and upgrades them, unless another release with this version or a newer one does. They are never deleted.
  enabled: true

# Of mode split: identities and machines with disks as resources, and GPU and k2pow workers only while there is
# work. See docs/operations/operator.md.
operator:
  # Runs it, with one leader and standbys. The chart then creates the namespace NAMESPACE-RELEASE-keys, for the Secrets of its identities.
  enabled: false
  # Only with privateAPI.caSecret: a Secret with the operator's tls.crt and tls.key from that CA, and the ca.crt
  # of the node's certificate, which must be valid for RELEASE-private-api. Otherwise the chart generates certificates.
  certificateSecret: ""
  # The pause before it connects to the node again. It plans workers twice in this time.
  interval: 5s
  # Its own account, as serviceAccount. An empty name is RELEASE-operator.
  serviceAccount: {create: true, name: "", annotations: {}, labels: {}}
  # The only directories of Kubernetes nodes that a StoragePool may name. The workers run in the namespace NAMESPACE-RELEASE-workers.
  # With an empty list, that namespace has the Pod Security level "restricted", and the disks must be claims.
  hostDirectories: [/mnt/smeshery]
  # The SELinux types that workers may have besides container_t. With any, their namespace has the Pod Security level "privileged".
  seLinuxTypes: []
  # Values of the pods of all StoragePools. The spec of each resource adds to them.
  storageWorkers: {}
  # Values of the GPU workers of all WorkerPools.
  gpuWorkers: {}
  # Values of the k2pow workers of all WorkerPools.
  k2powWorkers: {}

workers:
  # RELEASE-workers, on 9097, where storage, GPU and k2pow workers join. With ClusterIP it is only for the operator's workers.
  # Another type also admits the machines that you invite with `kubectl smeshery worker invite`.
  # For their invitations, set config.smeshery.worker-addresses to its external address.
  service: {type: ClusterIP, nodePort: 0, annotations: {}}

p2p:
  # Each peer has its own Service, RELEASE-p2p-N. Its node port is nodePort + N; 0 is any. Like every value named service, it also
  # accepts labels, loadBalancerSourceRanges, loadBalancerClass, loadBalancerIP, externalTrafficPolicy, ipFamilyPolicy and ipFamilies.
  service: {type: ClusterIP, nodePort: 0, annotations: {}}
  # Also a port of each peer's Kubernetes node; 0 is none. It needs a Kubernetes node for each peer, and the Pod Security level "privileged".
  hostPort: 0
  # The public multiaddress of each peer, in their order.
  advertise: []
  # For known peer ids: a Secret with a p2p.key for each peer, as POD.key. Empty generates keys.
  keySecret: ""
  # Bytes per second that each of the node's peers sends in responses to requests, at least 100000; 0 is no limit.
  serveBandwidth: 0

api:
  # RELEASE-api: the public API, gRPC on 9092 (nodePort) and JSON on 9070 (jsonNodePort).
  service: {type: ClusterIP, nodePort: 0, jsonNodePort: 0, annotations: {}}
  # With a host: an Ingress with TLS for the JSON API. An empty class is ingressClassName, and an empty Secret is the controller's.
  ingress: {host: "", ingressClassName: "", tlsSecret: "", annotations: {}}
  # The same for gRPC, with another host. The controller needs an annotation that selects gRPC for the backend.
  grpcIngress: {host: "", ingressClassName: "", tlsSecret: "", annotations: {}}

# What a network needs beside its nodes. `smeshery network create` writes these values, and one release of the
# network runs them. See docs/operations/network-services.md.
networkServices:
  # A Secret with the files of the directory keys: bootnode-NAME.key, poet-NAME.key, certifier.key and bootstrap.key. Each pod gets only its own key.
  keySecret: ""
  # Each bootnode is a whole node in one pod that does not smesh. New members connect to it first.
  bootnodes:
    # The bootnodes by name. Each has advertise, its public multiaddress without the peer id, and can override service and storage.
    instances: {}
    # RELEASE-bootnode-NAME, on 7513.
    service: {type: ClusterIP, nodePort: 0, annotations: {}}
    # For its database, which grows like the database of every node.
    storage: 128Gi
  # Each PoET is one pod with its own database, so it does not depend on the node or on other PoETs.
  poets:
    # The PoETs by name. Each can have its own phaseShift and cycleGap instead of those in config.poet, and can override service, ingress and storage.
    # Unless config names PoETs, the node's identities register at those that have no times of their own.
    instances: {}
    # RELEASE-poet-NAME, on 10010.
    service: {type: ClusterIP, nodePort: 0, annotations: {}}
    # As api.ingress. Each instance needs its own host.
    ingress: {host: "", ingressClassName: "", tlsSecret: "", annotations: {}}
    # For its registrations, its proofs and the files of the current round.
    storage: 16Gi
  # It verifies the PoST proof of an identity once. The PoETs accept its certificate instead of a proof of work.
  certifier:
    # Runs it.
    enabled: false
    # Its public URL, which the PoETs send to the nodes. Empty is none: the PoETs then require a proof of work.
    url: ""
    # Its public key in base64, which the PoETs trust; required with url.
    publicKey: ""
    # The file of `smeshery run certifier` without listen, metrics and signing_key. It requires post_cfg and init_cfg.
    config: {limits: {max_pending_requests: 100}}
    # RELEASE-certifier, on 8080.
    service: {type: ClusterIP, nodePort: 0, annotations: {}}
    # As api.ingress.
    ingress: {host: "", ingressClassName: "", tlsSecret: "", annotations: {}}
  # The bootstrap server publishes beacons and a trusted layer. It is a service of the node, whose history it reads.
  bootstrap:
    # Runs it: in mode single in the node's pod, and in mode split as services.bootstrap.
    enabled: false
    # It signs its documents with bootstrap.key of keySecret. A network whose bootstrap-url has a public key requires that.
    signed: false
    # Serves the checkpoint of a restarted network from the volume RELEASE-checkpoint. The node waits until you have uploaded it.
    # With ReadWriteOnce, all replicas of the server run on one Kubernetes node.
    checkpoint: {enabled: false, storage: 32Gi, storageClass: "", accessMode: ReadWriteOnce}
    # As api.ingress.
    ingress: {host: "", ingressClassName: "", tlsSecret: "", annotations: {}}
    # RELEASE-bootstrap-api, on 8080.
    service: {type: ClusterIP, nodePort: 0, annotations: {}}

# A Secret with the node's tls.crt and tls.key, such as cert-manager's, for postServices and privateAPI.
certificateSecret: ""

postServices:
  # A Secret with the ca.crt of the certificates of remote post-services. Empty accepts none.
  caSecret: ""
  # Host names and addresses of the node, for which the chart generates that Secret once: with the
  # node's certificate, and client.crt and client.key for all post-services. Where cert-manager is
  # installed it issues them, and the post-services' certificate is in the Secret CASECRET-client.
  generateFor: []
  # RELEASE-post-services, on 9095.
  service: {type: ClusterIP, nodePort: 0, annotations: {}}

console:
  # The host name of an Ingress for the web console; it requires tokenSecret or proxy. Empty creates no Ingress.
  host: ""
  # RELEASE-console, on 10088. Another type than ClusterIP publishes the console without TLS, and requires tokenSecret.
  # With ClusterIP and without a host, only kubectl port-forward reaches the console.
  service: {type: ClusterIP, nodePort: 0, annotations: {}}
  # Of the Ingress; empty is ingressClassName.
  ingressClassName: ""
  # A Secret with the host's certificate; empty is the ingress controller's.
  tlsSecret: ""
  # Of the Ingress, such as those for cert-manager or oauth2-proxy.
  annotations: {}
  # A Secret with the tokens with which users sign in, in the keys operator and viewer.
  tokenSecret: ""
  # Instead of tokens: the networks of an ingress controller that signs users in, its headers, and who may act (users, or group:NAME).
  proxy: {networks: [], userHeader: X-Auth-Request-Email, groupsHeader: "", operators: []}
  # The pods that may connect, as peers of a NetworkPolicy; required with proxy. Empty is all.
  from: []

# Problems are sent to a webhook, for people without Alertmanager; see docs/operations/monitoring.md.
webhook:
  # A Secret with the webhook's URL in the key url. Empty is off.
  secret: ""
  # The time without a message after which the webhook receives the open problems, or that all is well. 0s is never.
  heartbeat: 24h
  # A Secret with the URL of a dead man's switch in the key url. It is called each minute. Empty is off.
  heartbeatSecret: ""
  # Where the gateways may connect for these, as `egress` of a NetworkPolicy.
  egress: [{ports: [{port: 443}]}]

privateAPI:
  # A Secret with the ca.crt of the certificates of operators. Empty closes the private API to all but the Kubernetes operator.
  caSecret: ""
  # RELEASE-private-api, on 9093.
  service: {type: ClusterIP, nodePort: 0, annotations: {}}

# Of mode split. Roles belong to a whole server, so each node needs its own.
postgres:
  # An external database, without a user: postgres://HOST/NAME. It needs verified TLS, unless the URL has another sslmode.
  # Empty runs one server with TLS, without standby or backups.
  url: ""
  # The role that migrates; it must be allowed to create schemas and roles.
  owner: smeshery
  # A Secret with the owner's password, as a line of a password file in the key pgpass. It is required with url.
  ownerSecret: ""
  # A Secret with the ca.crt of the server's certificate. Empty trusts the public CAs.
  caSecret: ""
  # The chart's own server. Its extraArgs are flags of postgres.
  server: {storage: 128Gi}

# Of mode split.
nats:
  # External servers, with commas between: nats://HOST:4222. They need verified TLS, unless the URL ends with ?tls=disable.
  # Empty runs the chart's own servers, with TLS.
  url: ""
  # With url: a Secret with the files of `smeshery config generate nats-accounts`.
  keySecret: ""
  # A Secret with the ca.crt of the servers' certificates. Empty trusts the public CAs.
  caSecret: ""
  # With url: the servers of a cluster that store each stream.
  streamReplicas: 1
  # The chart's own servers restart for a new image or new values. With one server, that can cost a layer.
  # A release with a new schema or protocol always restarts them.
  restartOnUpgrade: true
  # The chart's own servers. With 3 or 5 replicas they form a cluster. Change that number only while the node is stopped.
  server: {replicas: 1, storage: 4Gi}

# Generates the services' passwords, keys and certificates once, in the Secret RELEASE-credentials. Tools that render
# without a cluster, such as Argo CD, would generate them each time: turn it off, and provide that Secret.
generateCredentials: true
# The versions of those credentials. Pods use the first version, and accept all. To rotate them without a restart, upgrade
# to [1, 2], [2, 1] and [2]: see docs/operations/rotation.md.
credentialVersions: [1]

networkPolicy:
  # Closes all ports to everything outside of the release, except for the ports of the Services above.
  enabled: true
  # Who may read metrics, as `from` of a NetworkPolicy.
  metricsFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  # More rules for all pods, as `ingress` of a NetworkPolicy.
  ingress: []
  # State, API gateways and servers connect only to DNS, Postgres and NATS, and the operator's workers only to DNS,
  # activation and each other. These are more rules for them, as `egress` of a NetworkPolicy: for a k2pow service,
  # or [{}] for everything.
  egress: []

# These values are also accepted as prometheus.servicemonitor.
serviceMonitor:
  # For the Prometheus Operator. Alerts and dashboards are in the chart deploy/monitoring.
  enabled: false
  # By which Prometheus selects it.
  labels: {}
  # Of the ServiceMonitor.
  annotations: {}
  # Of the ServiceMonitor; empty is the node's.
  namespace: ""
  # The time between two scrapes.
  interval: 15s
  # Empty is the default of Prometheus.
  scrapeTimeout: ""
