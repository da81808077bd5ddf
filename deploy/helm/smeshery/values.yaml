# One release is one Spacemesh node. It can also run a network's services: see networkServices.
# The guide is docs/operations/kubernetes.md. RELEASE stands for the release name, or for fullnameOverride.

# single: one pod with all services, Postgres and NATS. split: separate pods for each service. It cannot be changed later.
mode: single
# The network config: add --set-file networkFile=config.json. Pods reject a file that contains anything but network parameters.
networkFile: ""
# The network's schedules.json, if it has PoETs with other phases: add --set-file schedulesFile=schedules.json.
schedulesFile: ""
# A preset to use instead of networkFile: mainnet, testnet, fastnet or standalone. config can override its parameters.
network: ""
# The reward address for identities that have none of their own. Required, unless identities.count is 0 and the operator is disabled.
coinbase: ""
# Additional settings, by section, as listed by `smeshery config print`. Values that conflict with those set by the chart are rejected. The operator's
# workers get network settings from the node, and their own settings from their extraArgs.
config: {}

identities:
  # Keys are created until there are this many. Lowering it does not remove keys. null means 1 in single mode, and 0 in split mode.
  count: null
  # Size of new PoST data per identity; on mainnet a unit is 64 GiB. null means 4, or the network's minimum if networkFile is set.
  units: null
  # Key files whose data this node initializes. The others wait for remote post-services.
  initialize: ["*"]

# Encrypted backups of the keys and their signing records: see docs/operations/backups.md.
backup:
  # Your age public keys, as printed by `age-keygen`. Any one of the private keys can decrypt a backup.
  recipients: []
  # A location outside the cluster, used only by this node: s3://BUCKET/PREFIX?endpoint=URL&region=REGION. Empty disables backups.
  destination: ""
  # A Secret whose `credentials` entry is in ~/.aws/credentials format. Empty uses the pod's AWS role.
  credentialsSecret: ""
  # The interval between backups. A new key is backed up within a minute.
  interval: 1h

# A snapshot to start a new node from: see docs/operations/snapshots.md.
snapshot:
  # The http or https URL of a snapshot that you trust, optionally compressed with zstd. Empty syncs from genesis.
  url: ""
  # The SHA-256 of that file, as for `smeshery node snapshot import --sha256`. An http URL requires it.
  sha256: ""
  # In split mode: a temporary volume for the download and the decompressed file. Empty uses the Kubernetes node's disk. Single mode uses its own
  # volume.
  storage: ""

image:
  # The registry that `make images-push` pushed the images to, such as registry.example/spacemesh.
  registry: ""
  # The name of the smeshery image, relative to the registry unless it starts with a host. The other images append -full, -opencl and -operator. In
  # single mode, a name that does not end in smeshery is used unchanged as the smeshery-full image.
  repository: smeshery
  # Default: the chart's appVersion.
  tag: ""
  # Pins the image of the node's services, as sha256:HASH. That image is smeshery-full in single mode, and smeshery in split mode.
  digest: ""
  # Pins the other images by name: smeshery, smeshery-full, smeshery-opencl and smeshery-operator.
  digests: {}
  # Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent

# If the namespace is deleted, keep the volumes with keys and PoST data until you delete their claims. The policy that does this is cluster-scoped, so
# disable it if you are not allowed to create one. The operator's volumes are always kept.
retainKeys: true

# Stops all of the node's services, for restores and imports. Split mode's Postgres and NATS, bootnodes, PoETs and the certifier keep running.
stopped: false
# Starts a pod with a shell, the keys and the database owner's credentials, for `smeshery identity`. In single mode it runs only while the node is
# stopped, because the node's own pod has all of these. It is scheduled like services.activation or single.
toolbox: false

# Global values, which a parent chart passes down.
global:
  # Replaces the registry host of every image, for use with a mirror.
  imageRegistry: ""
  # Registry secrets, in addition to imagePullSecrets.
  imagePullSecrets: []
  # Additional labels for all objects and pods.
  commonLabels: {}
  # If false, you must provide the operator's roles and role bindings.
  rbac: {create: true}

# The app.kubernetes.io/name label. Object names then start with the release name and this name. It cannot be changed later.
nameOverride: ""
# The prefix of all object names, instead of the release name. Names over 24 characters are truncated and get a hash suffix. It cannot be changed
# later.
fullnameOverride: ""
# The node's namespace, for use in a parent chart. Empty uses the release namespace.
namespace: ""
# Pods reach Services as NAME.NAMESPACE.svc, which works in every cluster. If set, a domain such as cluster.local is appended.
clusterDomain: ""

# The values from here to storageClass apply to all pods, including the Job, the test and the operator's workers. Each kind of pod also accepts them,
# plus its own image. Its maps are merged over these, and its lists replace these.
# This value sets every container's requests and limits. The default requests fit a mainnet-sized network: see "Sizing" in the guide.
resources: {}
# Additional pod labels.
podLabels: {}
# Pod annotations.
podAnnotations: {}
# Annotations for the Deployments and StatefulSets.
deploymentAnnotations: {}
# Registry secrets, as names or as in a pod spec.
imagePullSecrets: []
# As in a pod spec.
nodeSelector: {}
# As in a pod spec.
tolerations: []
# As in a pod spec. It is added to the chart's own rules.
affinity: {}
# As in a pod spec, replacing the chart's own. A constraint without a labelSelector counts each service's replicas.
topologySpreadConstraints: []
# As in a pod spec.
runtimeClassName: ""
# Empty creates a priority class with the value 1000. WorkerPool pods do not get that class, so they are evicted first.
priorityClassName: ""
# As in a pod spec; null uses the Kubernetes default.
hostUsers: null
# The pod security context; null removes an entry. The operator's workers get no fsGroup. Without OnRootMismatch, each mount would make keys and
# databases group-accessible, and the node would reject them.
securityContext: {runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
# The security context of all containers.
containerSecurityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
# Only the operator's own pod needs a token. That pod always has one, and the operator's workers never do.
automountServiceAccountToken: false
# As in a pod spec. If enabled, the node would mistake the environment variables of a Service named smeshery for settings.
enableServiceLinks: false
# Additional environment variables for all containers. The operator's workers do not get those that come from Secrets.
extraEnv: []
# As envFrom in a container spec. The operator's workers do not get it.
extraEnvFrom: []
# Additional `smeshery run` flags for the node's services and its storage and k2pow workers. Other pods get only their own extraArgs.
extraArgs: []
# Additional containers, as in a pod spec. The Job and the test do not get them, because those pods must terminate.
extraContainers: []
# Additional volumes; each kind of pod can add its own. The operator's workers get only configMap, emptyDir and hostPath volumes.
volumes: []
# Additional volume mounts for all containers; each kind of pod can add its own.
volumeMounts: []
# As dnsPolicy in a pod spec.
podDnsPolicy: ""
# As dnsConfig in a pod spec.
podDnsConfig: {}
# As in a pod spec.
hostAliases: []
# Overrides for the probe's timings and thresholds. Set enabled: false to remove the probe.
startupProbe: {}
# Same as startupProbe.
livenessProbe: {}
# Same as startupProbe.
readinessProbe: {}
# The Deployments' update strategy. By default, a pod is stopped only when its replacement is ready.
strategy: {}
# The revision history limit of the Deployments and StatefulSets; null uses the Kubernetes default.
revisionHistoryLimit: null
# By default, each service with several pods has a budget with maxUnavailable: 1. Set enabled to give all services a budget, or none. It also accepts
# minAvailable, maxUnavailable and unhealthyPodEvictionPolicy.
podDisruptionBudget: {}
# The volumes' storage class; empty uses the cluster default. Use block storage with a filesystem.
storageClass: ""

# The replica count of each service, the operator and the certifier. Each can override it with replicas or replicaCount.
replicaCount: 2

# HTTP_PROXY for all containers. Peers connect directly.
http_proxy: ""
# HTTPS_PROXY for all containers. For a webhook, add the proxy's port to webhook.egress.
https_proxy: ""
# NO_PROXY for all containers. If a proxy is set, the chart adds the Service domain and, for the operator, the API server.
no_proxy: ""

# The service account of all pods except the operator's own. It needs no permissions.
serviceAccount:
  # Whether to create the service account.
  create: true
  # Empty uses RELEASE, or the default account if create is false.
  name: ""
  # Service account annotations.
  annotations: {}
  # Additional service account labels.
  labels: {}
  # Whether to mount its token in the pods.
  automountServiceAccountToken: false

# Annotations for all Services. Each value named service can add its own annotations and labels.
serviceAnnotations: {}
# Additional labels for all Services.
serviceLabels: {}
# The ipFamilyPolicy of all Services, such as PreferDualStack; empty uses the cluster default. All pods listen on IPv4 and IPv6.
serviceIPFamilyPolicy: ""
# The ipFamilies of all Services.
serviceIPFamilies: []
# The class of all Ingresses that do not set their own; empty uses the cluster default.
ingressClassName: ""

# Additional objects, as maps or as text. They can use Helm template functions and values.
extraObjects: []

# Values for the Job that migrates the database in split mode and imports a snapshot.
migration: {}
# Values for the `helm test` pod.
test: {}

# The single mode pod.
single:
  # Storage for the database, the keys and all PoST data.
  storage: 512Gi

# The split mode pods. Each accepts replicas and the pod values above, such as resources.
services:
  # Each replica is a network peer, with its key on its own volume.
  gossip: {storage: 1Gi}
  # One leader, plus standbys.
  consensus: {}
  # One leader, plus standbys.
  state: {}
  # The identities are sharded across the replicas. Each has a volume with all keys. accessMode applies to the first volume, RELEASE-keys.
  activation: {storage: 1Gi, accessMode: ReadWriteOnce}
  # Stateless.
  api-gateway: {}
  # Only with networkServices.bootstrap.enabled. All replicas serve the same documents, which are in the database.
  bootstrap: {}

# The operator's custom resource definitions, shared by all releases in a cluster.
crds:
  # If the operator is enabled, installs and upgrades them, unless another release of this or a newer version does. They are never deleted.
  enabled: true

# Split mode only: manages identities and storage machines as resources, and runs GPU and k2pow workers only while there is work. See
# docs/operations/operator.md.
operator:
  # Runs the operator, with one leader plus standbys. The chart then creates the namespace NAMESPACE-RELEASE-keys for the identities' Secrets.
  enabled: false
  # Only with privateAPI.caSecret: a Secret with the operator's tls.crt and tls.key from that CA, and the ca.crt
  # of the node's certificate, which must be valid for RELEASE-private-api. Otherwise the chart generates certificates.
  certificateSecret: ""
  # The delay before it reconnects to the node. It plans workers twice per interval.
  interval: 5s
  # The operator's own service account, in the same format as serviceAccount. An empty name uses RELEASE-operator.
  serviceAccount: {create: true, name: "", annotations: {}, labels: {}}
  # The only host directories that a StoragePool may use. The workers run in the namespace NAMESPACE-RELEASE-workers. If the list is empty, that
  # namespace has the "restricted" Pod Security level, and the disks must be claims.
  hostDirectories: [/mnt/smeshery]
  # The SELinux types that workers may have besides container_t. With any, their namespace has the Pod Security level "privileged".
  seLinuxTypes: []
  # Values for all StoragePool pods. Each resource's spec adds to them.
  storageWorkers: {}
  # Values for all WorkerPools' GPU workers.
  gpuWorkers: {}
  # Values for all WorkerPools' k2pow workers.
  k2powWorkers: {}

workers:
  # RELEASE-workers, on 9097, where storage, GPU and k2pow workers join. With ClusterIP it is only for the operator's workers.
  # Another type also admits the machines that you invite with `kubectl smeshery worker invite`.
  # For their invitations, set config.smeshery.worker-addresses to its external address.
  service: {type: ClusterIP, nodePort: 0, annotations: {}}

p2p:
  # Each peer has its own Service, RELEASE-p2p-N. Its node port is nodePort + N; 0 picks any port. Like every value named service, it also accepts
  # labels, loadBalancerSourceRanges, loadBalancerClass, loadBalancerIP, externalTrafficPolicy, ipFamilyPolicy and ipFamilies.
  service: {type: ClusterIP, nodePort: 0, annotations: {}}
  # Also exposes each peer on this host port; 0 disables it. It needs one Kubernetes node per peer, and the "privileged" Pod Security level.
  hostPort: 0
  # The public multiaddress of each peer, in order.
  advertise: []
  # For fixed peer ids: a Secret with a p2p.key for each peer, as POD.key. Empty generates keys.
  keySecret: ""
  # Bytes per second that each of the node's peers sends in responses to requests, at least 100000; 0 means no limit.
  serveBandwidth: 0

api:
  # RELEASE-api: the public API, gRPC on 9092 (nodePort) and JSON on 9070 (jsonNodePort).
  service: {type: ClusterIP, nodePort: 0, jsonNodePort: 0, annotations: {}}
  # If a host is set, creates a TLS Ingress for the JSON API. An empty class uses ingressClassName, and an empty Secret uses the controller's
  # certificate.
  ingress: {host: "", ingressClassName: "", tlsSecret: "", annotations: {}}
  # The same for gRPC, with a different host. The controller needs an annotation that selects gRPC for the backend.
  grpcIngress: {host: "", ingressClassName: "", tlsSecret: "", annotations: {}}

# The services that a network needs besides its nodes. `smeshery network create` writes these values, and one release in the network runs them. See
# docs/operations/network-services.md.
networkServices:
  # A Secret with the files from the keys directory: bootnode-NAME.key, poet-NAME.key, certifier.key and bootstrap.key. Each pod gets only its own
  # key.
  keySecret: ""
  # Each bootnode is a full, non-smeshing node in one pod. New members connect to it first.
  bootnodes:
    # The bootnodes by name. Each has advertise, its public multiaddress without the peer id, and can override service and storage.
    instances: {}
    # RELEASE-bootnode-NAME, on 7513.
    service: {type: ClusterIP, nodePort: 0, annotations: {}}
    # Storage for its database, which grows like any node's.
    storage: 128Gi
  # Each PoET is one pod with its own database, so it does not depend on the node or on other PoETs.
  poets:
    # The PoETs by name. Each can have its own phaseShift and cycleGap instead of those in config.poet, and can override service, ingress and storage.
    # Unless config lists PoETs, the node's identities register with those that do not override the timing.
    instances: {}
    # RELEASE-poet-NAME, on 10010.
    service: {type: ClusterIP, nodePort: 0, annotations: {}}
    # Same as api.ingress. Each instance needs its own host.
    ingress: {host: "", ingressClassName: "", tlsSecret: "", annotations: {}}
    # Storage for its registrations, its proofs and the current round's files.
    storage: 16Gi
  # The certifier verifies an identity's PoST proof once. The PoETs accept its certificate instead of a proof of work.
  certifier:
    # Whether to run the certifier.
    enabled: false
    # Its public URL, which the PoETs send to the nodes. If empty, the PoETs require a proof of work.
    url: ""
    # Its public key in base64, which the PoETs trust; required with url.
    publicKey: ""
    # The config file for `smeshery run certifier`, without listen, metrics and signing_key. It requires post_cfg and init_cfg.
    config: {limits: {max_pending_requests: 100}}
    # RELEASE-certifier, on 8080.
    service: {type: ClusterIP, nodePort: 0, annotations: {}}
    # Same as api.ingress.
    ingress: {host: "", ingressClassName: "", tlsSecret: "", annotations: {}}
  # The bootstrap server publishes beacons and a trusted layer. It runs as one of the node's services, and reads the node's history.
  bootstrap:
    # Whether to run it: in the node's pod in single mode, and as services.bootstrap in split mode.
    enabled: false
    # Signs its documents with bootstrap.key from keySecret. Required if the network's bootstrap-url includes a public key.
    signed: false
    # Serves the checkpoint of a restarted network from the volume RELEASE-checkpoint. The node waits until you have uploaded it.
    # With ReadWriteOnce, all replicas of the server run on one Kubernetes node.
    checkpoint: {enabled: false, storage: 32Gi, storageClass: "", accessMode: ReadWriteOnce}
    # Same as api.ingress.
    ingress: {host: "", ingressClassName: "", tlsSecret: "", annotations: {}}
    # RELEASE-bootstrap-api, on 8080.
    service: {type: ClusterIP, nodePort: 0, annotations: {}}

# A Secret with the node's tls.crt and tls.key, such as cert-manager's, for postServices and privateAPI.
certificateSecret: ""

postServices:
  # A Secret with the ca.crt for verifying remote post-services. If empty, none are accepted.
  caSecret: ""
  # The node's host names and addresses, for which the chart generates that Secret once. It contains the node's certificate, and a client.crt and
  # client.key for all post-services. If cert-manager is installed, it issues them, and the post-services' certificate is in the Secret
  # CASECRET-client.
  generateFor: []
  # RELEASE-post-services, on 9095.
  service: {type: ClusterIP, nodePort: 0, annotations: {}}

console:
  # The host name of an Ingress for the web console; it requires tokenSecret or proxy. Empty creates no Ingress.
  host: ""
  # RELEASE-console, on 10088. Any type other than ClusterIP publishes the console without TLS, and requires tokenSecret. With ClusterIP and no host,
  # the console is reachable only through kubectl port-forward.
  service: {type: ClusterIP, nodePort: 0, annotations: {}}
  # The Ingress class; empty uses ingressClassName.
  ingressClassName: ""
  # A Secret with the host's certificate; empty uses the ingress controller's.
  tlsSecret: ""
  # Ingress annotations, such as those for cert-manager or oauth2-proxy.
  annotations: {}
  # A Secret with the sign-in tokens, in the keys operator and viewer.
  tokenSecret: ""
  # Instead of tokens: the networks of an ingress controller that authenticates users, its headers, and who may take actions (users, or group:NAME).
  proxy: {networks: [], userHeader: X-Auth-Request-Email, groupsHeader: "", operators: []}
  # The pods that may connect, as NetworkPolicy peers; required with proxy. Empty allows all.
  from: []

# Sends problems to a webhook, for setups without Alertmanager; see docs/operations/monitoring.md.
webhook:
  # A Secret with the webhook URL in the key url. Empty disables the webhook.
  secret: ""
  # The idle time after which the webhook receives the open problems, or a message that all is well. 0s disables it.
  heartbeat: 24h
  # A Secret with the URL of a dead man's switch in the key url. It is called every minute. Empty disables it.
  heartbeatSecret: ""
  # Where the gateways may connect for these, as NetworkPolicy `egress` rules.
  egress: [{ports: [{port: 443}]}]

privateAPI:
  # A Secret with the ca.crt for verifying operators' certificates. Empty closes the private API to all but the Kubernetes operator.
  caSecret: ""
  # RELEASE-private-api, on 9093.
  service: {type: ClusterIP, nodePort: 0, annotations: {}}

# Postgres for split mode. Roles are server-wide, so each node needs its own server.
postgres:
  # An external database, without a user: postgres://HOST/NAME. It requires verified TLS, unless the URL sets another sslmode. Empty runs one server
  # with TLS, and no standby or backups.
  url: ""
  # The role that runs migrations; it must be allowed to create schemas and roles.
  owner: smeshery
  # A Secret with the owner's password, as a password file line in the key pgpass. Required with url.
  ownerSecret: ""
  # A Secret with the ca.crt for verifying the server. Empty trusts the public CAs.
  caSecret: ""
  # The chart's own server. Its extraArgs are postgres flags.
  server: {storage: 128Gi}

# NATS for split mode.
nats:
  # External servers, separated by commas: nats://HOST:4222. They require verified TLS, unless the URL ends with ?tls=disable. Empty runs the chart's
  # own servers, with TLS.
  url: ""
  # With url: a Secret with the files from `smeshery config generate nats-accounts`.
  keySecret: ""
  # A Secret with the ca.crt for verifying the servers. Empty trusts the public CAs.
  caSecret: ""
  # The chart's own servers restart for a new image or new values. With one server, that can cost a layer.
  # A release with a new schema or protocol always restarts them.
  restartOnUpgrade: true
  # The chart's own servers. They store nothing. Several replicas form a cluster, which works as long as one of them runs.
  server: {replicas: 1}

# Generates the services' passwords, keys and certificates once, in the Secret RELEASE-credentials. Tools that render without a cluster, such as Argo
# CD, would regenerate them each time: disable this, and provide that Secret yourself.
generateCredentials: true
# The versions of those credentials. Pods use the first version, and accept all. An upgrade to [2] replaces them, and
# restarts the services. For a rotation without a restart, see docs/operations/rotation.md.
credentialVersions: [1]

networkPolicy:
  # Blocks all traffic from outside the release, except to the ports of the Services above.
  enabled: true
  # Who may read metrics, as a NetworkPolicy `from` list.
  metricsFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  # Additional NetworkPolicy `ingress` rules for all pods.
  ingress: []
  # State, API gateways and servers connect only to DNS, Postgres and NATS, and the operator's workers only to DNS, activation and each other. These
  # are additional NetworkPolicy `egress` rules for them, for example for a k2pow service. Use [{}] to allow everything.
  egress: []

# These values are also accepted as prometheus.servicemonitor.
serviceMonitor:
  # Creates a ServiceMonitor for the Prometheus Operator. Alerts and dashboards are in the deploy/monitoring chart.
  enabled: false
  # Labels by which Prometheus selects the ServiceMonitor.
  labels: {}
  # ServiceMonitor annotations.
  annotations: {}
  # The ServiceMonitor's namespace; empty uses the node's.
  namespace: ""
  # The scrape interval.
  interval: 15s
  # The scrape timeout; empty uses the Prometheus default.
  scrapeTimeout: ""
