---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.22.0
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: workerpools.smeshery.io
spec:
  group: smeshery.io
  names:
    categories:
    - smeshery
    kind: WorkerPool
    listKind: WorkerPoolList
    plural: workerpools
    singular: workerpool
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Status
      type: string
    - jsonPath: .status.kubernetesNodes
      name: Kubernetes-Nodes
      type: integer
    - jsonPath: .status.gpuWorkers
      name: GPU-Workers
      type: integer
    - jsonPath: .status.toInitialize
      name: To-Initialize
      type: string
    - jsonPath: .status.k2powWorkers
      name: K2pow-Workers
      type: integer
    - jsonPath: .status.nextGap
      name: Next-Gap
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          WorkerPool describes workers without volumes: GPU workers, which compute the labels of new PoST
          data, and k2pow workers, which solve proofs of work. Each kind runs only while there is work for it.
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
            description: WorkerPoolSpec has one kind of workers, or both.
            properties:
              gpu:
                description: GPU workers, shared by all storage workers in the release.
                  New data is not initialized until a pool has them.
                properties:
                  image:
                    description: A build of smeshery-opencl with the driver. The default
                      is the release's image.
                    type: string
                  maxPendingWorkers:
                    default: 1
                    description: The most pods that wait for a Kubernetes node at
                      a time. An autoscaler adds that many Kubernetes nodes at once.
                    format: int32
                    minimum: 1
                    type: integer
                  maxWorkers:
                    default: 256
                    description: The most pods at a time, including pending pods.
                      It also limits the Kubernetes nodes that an autoscaler fills.
                    format: int32
                    minimum: 1
                    type: integer
                  minMemory:
                    anyOf:
                    - type: integer
                    - type: string
                    description: The minimum memory that each device must have.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                    x-kubernetes-int-or-string: true
                  nodeSelector:
                    additionalProperties:
                      type: string
                    type: object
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
                    - message: claims are not supported; request devices in limits,
                        such as nvidia.com/gpu
                      rule: '!has(self.claims) || size(self.claims) == 0'
                  runtimeClassName:
                    type: string
                  securityContext:
                    description: What the pods need for the devices or the disks of
                      their Kubernetes nodes.
                    properties:
                      seLinuxOptions:
                        description: They replace the chart's.
                        properties:
                          level:
                            description: The level, such as s0:c10,c20. By default
                              each pod gets categories of its own.
                            type: string
                          type:
                            description: Any other type than container_t must be in
                              the chart's value operator.seLinuxTypes.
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
                type: object
              k2pow:
                description: Workers that help the storage workers in each cycle gap.
                properties:
                  nodeSelector:
                    additionalProperties:
                      type: string
                    type: object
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
                    - message: claims are not supported; request devices in limits,
                        such as nvidia.com/gpu
                      rule: '!has(self.claims) || size(self.claims) == 0'
                  runtimeClassName:
                    type: string
                  securityContext:
                    description: What the pods need for the devices or the disks of
                      their Kubernetes nodes.
                    properties:
                      seLinuxOptions:
                        description: They replace the chart's.
                        properties:
                          level:
                            description: The level, such as s0:c10,c20. By default
                              each pod gets categories of its own.
                            type: string
                          type:
                            description: Any other type than container_t must be in
                              the chart's value operator.seLinuxTypes.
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
                  warmUpSeconds:
                    default: 600
                    description: How long before the cycle gap the workers start.
                    format: int32
                    minimum: 1
                    type: integer
                  workers:
                    description: The number of workers that run during a cycle gap.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                required:
                - workers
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
            required:
            - release
            type: object
            x-kubernetes-validations:
            - message: gpu or k2pow is required
              rule: has(self.gpu) || has(self.k2pow)
          status:
            description: WorkerPoolStatus counts Kubernetes nodes, workers and work.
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
              failedKubernetesNodes:
                description: Kubernetes nodes that GPU workers avoid, because a worker
                  kept exiting there.
                format: int32
                type: integer
              gpuWorkers:
                description: GPU workers that are ready.
                format: int32
                type: integer
              k2powWorkers:
                description: The number of running k2pow workers.
                format: int32
                type: integer
              kubernetesNodes:
                description: Kubernetes nodes on which a GPU worker has passed its
                  self-test.
                format: int32
                type: integer
              lastGPUFailure:
                description: The Kubernetes node on which a GPU worker failed last,
                  with its error.
                type: string
              nextGap:
                description: The start of the first cycle gap in which an identity
                  has to prove.
                format: date-time
                type: string
              pendingGPUWorkers:
                description: GPU workers that wait for a Kubernetes node.
                format: int32
                type: integer
              toInitialize:
                anyOf:
                - type: integer
                - type: string
                description: The PoST data that the running storage workers still
                  have to write.
                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                x-kubernetes-int-or-string: true
            required:
            - gpuWorkers
            - k2powWorkers
            - kubernetesNodes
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
