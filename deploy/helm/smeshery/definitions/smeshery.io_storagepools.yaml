---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.22.0
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: storagepools.smeshery.io
spec:
  group: smeshery.io
  names:
    categories:
    - smeshery
    kind: StoragePool
    listKind: StoragePoolList
    plural: storagepools
    singular: storagepool
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Status
      type: string
    - jsonPath: .status.workers
      name: Workers
      type: string
    - jsonPath: .status.disks
      name: Disks
      type: string
    - jsonPath: .status.identities
      name: Identities
      type: integer
    - jsonPath: .status.size
      name: Size
      type: string
    - jsonPath: .status.freeForData
      name: Free
      type: string
    - jsonPath: .status.proving
      name: Proving
      type: integer
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          StoragePool runs a storage worker on each selected Kubernetes node. The worker is named after its Kubernetes node,
          and initializes and proves the PoST data on its disks. Deleting the pool stops the workers and keeps the data.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: StoragePoolSpec says where the disks are, and who reads them.
            properties:
              claims:
                description: |-
                  The disks, for clusters that forbid hostPath volumes. The pool then has one worker with the pool's name, which
                  runs where all claims can be mounted. A change restarts that worker.
                items:
                  description: Claim is a disk that Kubernetes mounts.
                  properties:
                    name:
                      description: An existing PersistentVolumeClaim in the namespace
                        NAMESPACE-RELEASE-workers. The disk has the same name.
                      maxLength: 63
                      pattern: ^[a-z0-9][a-z0-9.-]*$
                      type: string
                    readOnly:
                      description: Mount it read-only. Its data is proved, but not
                        repaired, and no new data is placed on it.
                      type: boolean
                  required:
                  - name
                  type: object
                maxItems: 128
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              directory:
                description: |-
                  Every filesystem mounted under this directory on a selected Kubernetes node is used as a disk. The directory must
                  be listed in the chart's operator.hostDirectories value.
                maxLength: 200
                pattern: ^(/[A-Za-z0-9_][A-Za-z0-9_.-]*)+$
                type: string
              group:
                default: 65532
                description: The group that the workers run as.
                format: int64
                maximum: 2147483647
                minimum: 0
                type: integer
              nodeSelector:
                additionalProperties:
                  type: string
                type: object
              release:
                description: Release is the name of the Helm release in this namespace
                  whose node and operator are used.
                maxLength: 53
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: the release cannot be changed
                  rule: self == oldSelf
              resources:
                description: |-
                  The chart's default requests half a core and 3 GiB, which leaves room for the RandomX dataset, or 1 GiB for a
                  GPU worker. The chart's limits still apply to resources that have no limit here. Claims are not supported.
                properties:
                  claims:
                    description: |-
                      Claims lists the names of resources, defined in spec.resourceClaims,
                      that are used by this container.

                      This field depends on the
                      DynamicResourceAllocation feature gate.

                      This field is immutable. It can only be set for containers.
                    items:
                      description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                      properties:
                        name:
                          description: |-
                            Name must match the name of one entry in pod.spec.resourceClaims of
                            the Pod where this field is used. It makes that resource available
                            inside a container.
                          type: string
                        request:
                          description: |-
                            Request is the name chosen for a request in the referenced claim.
                            If empty, everything from the claim is made available, otherwise
                            only the result of this request.
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Limits describes the maximum amount of compute resources allowed.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Requests describes the minimum amount of compute resources required.
                      If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                      otherwise to an implementation-defined value. Requests cannot exceed Limits.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                type: object
                x-kubernetes-validations:
                - message: claims are not supported; request devices in limits, such
                    as nvidia.com/gpu
                  rule: '!has(self.claims) || size(self.claims) == 0'
              runtimeClassName:
                type: string
              securityContext:
                description: What the pods need for the devices or the disks of their
                  Kubernetes nodes.
                properties:
                  seLinuxOptions:
                    description: They replace the chart's.
                    properties:
                      level:
                        description: The level, such as s0:c10,c20. By default each
                          pod gets categories of its own.
                        type: string
                      type:
                        description: Any other type than container_t must be in the
                          chart's value operator.seLinuxTypes.
                        type: string
                    type: object
                  supplementalGroups:
                    description: |-
                      Numeric ids of groups on the Kubernetes nodes, which are added to the chart's. GPUs of AMD and Intel usually need
                      the group render.
                    items:
                      format: int64
                      maximum: 2147483647
                      minimum: 0
                      type: integer
                    maxItems: 64
                    type: array
                type: object
              tolerations:
                items:
                  description: |-
                    The pod this Toleration is attached to tolerates any taint that matches
                    the triple <key,value,effect> using the matching operator <operator>.
                  properties:
                    effect:
                      description: |-
                        Effect indicates the taint effect to match. Empty means match all taint effects.
                        When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                      type: string
                    key:
                      description: |-
                        Key is the taint key that the toleration applies to. Empty means match all taint keys.
                        If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                      type: string
                    operator:
                      description: |-
                        Operator represents a key's relationship to the value.
                        Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                        Exists is equivalent to wildcard for value, so that a pod can
                        tolerate all taints of a particular category.
                        Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                      type: string
                    tolerationSeconds:
                      description: |-
                        TolerationSeconds represents the period of time the toleration (which must be
                        of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                        it is not set, which means tolerate the taint forever (do not evict). Zero and
                        negative values will be treated as 0 (evict immediately) by the system.
                      format: int64
                      type: integer
                    value:
                      description: |-
                        Value is the taint value the toleration matches to.
                        If the operator is Exists, the value should be empty, otherwise just a regular string.
                      type: string
                  type: object
                type: array
              user:
                default: 65532
                description: |-
                  The user that the workers run as. It must be able to read existing data, and to write to disks for new data. File
                  owners and modes are never changed.
                format: int64
                maximum: 2147483647
                minimum: 1
                type: integer
            required:
            - release
            type: object
            x-kubernetes-validations:
            - message: either directory or claims is required
              rule: has(self.directory) != has(self.claims)
            - message: a directory requires a nodeSelector
              rule: '!has(self.directory) || has(self.nodeSelector) && size(self.nodeSelector)
                > 0'
          status:
            description: StoragePoolStatus summarizes the servers. `kubectl smeshery
              disk list` shows each disk.
            properties:
              conditions:
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              disks:
                description: How many of the disks can be used, such as 11/12.
                type: string
              freeForData:
                anyOf:
                - type: integer
                - type: string
                description: The space left for new identities once the existing ones
                  are fully initialized.
                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                x-kubernetes-int-or-string: true
              identities:
                description: The number of identities with data on the disks.
                format: int32
                type: integer
              proving:
                description: How many workers have proofs due, which delays a drain
                  of their Kubernetes nodes.
                format: int32
                type: integer
              servers:
                items:
                  description: ServerStatus is the state of one storage worker.
                  properties:
                    disks:
                      description: How many of the disks can be used, such as 11/12.
                      type: string
                    freeForData:
                      anyOf:
                      - type: integer
                      - type: string
                      description: The space left for new identities once the existing
                        ones are fully initialized.
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    identities:
                      description: The number of identities with data on the disks.
                      format: int32
                      type: integer
                    message:
                      description: Set only for the first 20 servers with a problem.
                      type: string
                    name:
                      type: string
                    proofsDueFrom:
                      description: The start of the current or next period in which
                        the server should not be rebooted.
                      format: date-time
                      type: string
                    proofsDueUntil:
                      description: The end of that period. A drain waits until the
                        server's proofs are done, but not beyond this time.
                      format: date-time
                      type: string
                    reason:
                      description: Why it is not ready, as in the Ready condition.
                      type: string
                    size:
                      anyOf:
                      - type: integer
                      - type: string
                      description: The total size of the usable filesystems.
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                  required:
                  - freeForData
                  - identities
                  - name
                  - size
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              size:
                anyOf:
                - type: integer
                - type: string
                description: The total size of the usable filesystems.
                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                x-kubernetes-int-or-string: true
              workers:
                description: How many of the workers are ready, such as 9/10.
                type: string
            required:
            - freeForData
            - identities
            - proving
            - size
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name must have at most 40 characters
          rule: size(self.metadata.name) <= 40
    served: true
    storage: true
    subresources:
      status: {}
