---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.22.0
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: storageworkers.smeshery.io
spec:
  group: smeshery.io
  names:
    categories:
    - smeshery
    kind: StorageWorker
    listKind: StorageWorkerList
    plural: storageworkers
    singular: storageworker
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Status
      type: string
    - jsonPath: .status.available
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
    - jsonPath: .status.kubernetesNode
      name: Kubernetes-Node
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          StorageWorker is the disks of one machine, and the permanent pod NAME-storage that initializes, samples and
          proves their PoST data. Deleting it stops the pod, and leaves the claims and the data.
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
            description: StorageWorkerSpec is the disks, and who reads them. The pod
              runs where all claims can be mounted.
            properties:
              disks:
                description: A change of the names, the claims or readOnly restarts
                  the pod.
                items:
                  description: Disk is a file system with PoST data in any layout,
                    or with free space for it.
                  properties:
                    claim:
                      description: 'An existing PersistentVolumeClaim. Its name must
                        end with -data: the operator may mount no others.'
                      maxLength: 100
                      pattern: ^[a-z0-9][a-z0-9.-]*-data$
                      type: string
                    drain:
                      description: Move its identities to other disks, and place no
                        new ones on it.
                      type: boolean
                    drainOptions:
                      description: DrainOptions say where a drain moves identities,
                        and how fast. A change applies to a running drain.
                      properties:
                        destination:
                          description: The name of a StorageWorker or of a disk, or
                            WORKER:DISK. The default is any disk with free space.
                          maxLength: 512
                          type: string
                        keepDevice:
                          description: The physical device stays, so the data may
                            move to other disks on it.
                          type: boolean
                        rate:
                          description: Rate is the most bytes that copies read from
                            each disk in a second, such as 100Mi. The default is no
                            limit.
                          pattern: ^[1-9][0-9]{0,5}(k|Ki|M|Mi|G|Gi)$
                          type: string
                      type: object
                    name:
                      description: For people, and for the placement of identities.
                        The pod has the disk at /disks/NAME.
                      maxLength: 20
                      pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                      type: string
                    prune:
                      description: |-
                        Delete its unused copies if they have at most this many bytes; the status has their size as unusedBytes. The
                        node first verifies the copies in use without them. Each value is requested once.
                      format: int64
                      minimum: 0
                      type: integer
                    readOnly:
                      description: Mount it read-only. Its data is proved, but not
                        repaired, and no new data is placed on it.
                      type: boolean
                  required:
                  - claim
                  - name
                  type: object
                maxItems: 128
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: each disk needs a claim of its own
                  rule: self.all(a, self.exists_one(b, a.claim == b.claim))
              drain:
                description: Move the identities of all disks to other storage workers.
                  It goes before the drains of single disks.
                type: boolean
              drainOptions:
                description: DrainOptions say where a drain moves identities, and
                  how fast. A change applies to a running drain.
                properties:
                  destination:
                    description: The name of a StorageWorker or of a disk, or WORKER:DISK.
                      The default is any disk with free space.
                    maxLength: 512
                    type: string
                  keepDevice:
                    description: The physical device stays, so the data may move to
                      other disks on it.
                    type: boolean
                  rate:
                    description: Rate is the most bytes that copies read from each
                      disk in a second, such as 100Mi. The default is no limit.
                    pattern: ^[1-9][0-9]{0,5}(k|Ki|M|Mi|G|Gi)$
                    type: string
                type: object
              group:
                default: 65532
                description: The group of the pod.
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
                  The default is the chart's. It requests half a core and 3 GiB, which has room for the dataset of RandomX, and
                  for a GPU worker 1 GiB. The chart's limits still apply to what has no limit here.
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
              runtimeClassName:
                type: string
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
                  The user of the pod, who must be able to read existing data, and to write disks for new data. Owners and
                  modes of files are never changed. User 0 reads the files of all owners, and requires the Pod Security
                  level "baseline".
                format: int64
                maximum: 2147483647
                minimum: 0
                type: integer
            required:
            - disks
            - release
            type: object
          status:
            description: StorageWorkerStatus is what the cluster and the node report
              of the disks.
            properties:
              available:
                description: How many of the disks can be used, such as 11/12.
                type: string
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
                items:
                  description: DiskStatus is the state of a disk.
                  properties:
                    accepted:
                      description: What the node has accepted of the spec.
                      properties:
                        drainOptions:
                          description: DrainOptions say where a drain moves identities,
                            and how fast. A change applies to a running drain.
                          properties:
                            destination:
                              description: The name of a StorageWorker or of a disk,
                                or WORKER:DISK. The default is any disk with free
                                space.
                              maxLength: 512
                              type: string
                            keepDevice:
                              description: The physical device stays, so the data
                                may move to other disks on it.
                              type: boolean
                            rate:
                              description: Rate is the most bytes that copies read
                                from each disk in a second, such as 100Mi. The default
                                is no limit.
                              pattern: ^[1-9][0-9]{0,5}(k|Ki|M|Mi|G|Gi)$
                              type: string
                          type: object
                        prune:
                          format: int64
                          type: integer
                      type: object
                    device:
                      description: The physical device. Disks on the same device share
                        its speed.
                      type: string
                    drained:
                      description: How much of a drain is done. At 100% the disk can
                        be removed.
                      type: string
                    freeForData:
                      anyOf:
                      - type: integer
                      - type: string
                      description: What is left for new identities when the data of
                        these is complete.
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    identities:
                      description: The identities whose data is there.
                      format: int32
                      type: integer
                    name:
                      type: string
                    problem:
                      description: Why it cannot be used.
                      type: string
                    readOnly:
                      description: 'No new data is placed on it: it is mounted read-only,
                        or belongs to another user.'
                      type: boolean
                    size:
                      anyOf:
                      - type: integer
                      - type: string
                      description: The size of the file system.
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    unusedBytes:
                      description: The size of the copies on it that no identity uses.
                      format: int64
                      type: integer
                    warning:
                      description: What a drain does not move, or why the search for
                        PoST data may have missed some.
                      type: string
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
              freeForData:
                anyOf:
                - type: integer
                - type: string
                description: What is left for new identities when the data of these
                  is complete.
                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                x-kubernetes-int-or-string: true
              identities:
                description: The identities whose data is there.
                format: int32
                type: integer
              kubernetesNode:
                description: Where the pod runs.
                type: string
              size:
                anyOf:
                - type: integer
                - type: string
                description: The size of the file system.
                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                x-kubernetes-int-or-string: true
            required:
            - freeForData
            - identities
            - size
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name must have at most 40 characters, and no dot
          rule: size(self.metadata.name) <= 40 && !self.metadata.name.contains('.')
    served: true
    storage: true
    subresources:
      status: {}
