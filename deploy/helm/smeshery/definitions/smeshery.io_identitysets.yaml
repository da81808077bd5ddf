---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.22.0
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: identitysets.smeshery.io
spec:
  group: smeshery.io
  names:
    categories:
    - smeshery
    kind: IdentitySet
    listKind: IdentitySetList
    plural: identitysets
    singular: identityset
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Status
      type: string
    - jsonPath: .spec.replicas
      name: Desired
      type: integer
    - jsonPath: .status.ready
      name: Ready
      type: integer
    - jsonPath: .status.initialized
      name: Initialized
      type: integer
    - jsonPath: .status.weight
      name: Weight
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          IdentitySet manages the identities NAME-0, NAME-1 and so on. A change to its spec applies to all of them,
          except that a member keeps a coinbase of its own.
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
            description: IdentitySetSpec is the spec of each identity, and their number.
            properties:
              coinbase:
                description: |-
                  The reward address, starting with the next proof. The default is the node's coinbase. A member of an IdentitySet
                  keeps an address that it was given, and returns to the set's when the field is removed.
                type: string
              existingKey:
                description: Wait for the key's Secret, instead of generating a key
                  if there is none.
                type: boolean
              fill:
                description: |-
                  Add identities only where a disk has free space for them, and can prove them in time. Replicas is then the upper
                  limit. The set adds no identity while existingKey is set. Fill cannot be turned off.
                type: boolean
              placement:
                description: |-
                  Where new data may be placed: a storage worker name, a disk name, or WORKER:DISK. The default is any disk with
                  free space. Existing data is used wherever it is.
                maxLength: 512
                type: string
              release:
                description: Release is the name of the Helm release in this namespace
                  whose node and operator are used.
                maxLength: 53
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: the release cannot be changed
                  rule: self == oldSelf
              replicas:
                description: The number of identities; lowering it retires the last
                  ones. With fill, it is only a limit and retires none.
                format: int32
                maximum: 100000
                minimum: 0
                type: integer
              schedule:
                description: |-
                  The name of one of the node's PoET schedules, or auto. The default is the node's. A change that may
                  cost an epoch requires a confirmation.
                maxLength: 64
                type: string
              units:
                description: |-
                  The size of the PoST data; on mainnet a unit is 64 GiB. Raising it grows existing data, and lowering it
                  requires confirmation. An existing key without units waits for its data, and gets no new data.
                format: int32
                minimum: 1
                type: integer
            required:
            - release
            - replicas
            type: object
            x-kubernetes-validations:
            - message: units is required
              rule: has(self.units)
            - message: units is required unless existingKey is set
              rule: has(self.units) || has(self.existingKey) && self.existingKey
          status:
            description: IdentitySetStatus summarizes the identities.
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
              fitWithMoreSchedules:
                description: With fill, up to this many more identities would fit
                  on the disks if the node had more PoET schedules.
                format: int64
                type: integer
              initialized:
                description: Identities with complete PoST data.
                format: int32
                type: integer
              ready:
                description: Identities without a problem.
                format: int32
                type: integer
              replicas:
                description: Identities that exist, including those that are being
                  retired.
                format: int32
                type: integer
              weight:
                description: The sum of the weights of their last ATXs.
                format: int64
                type: integer
            required:
            - initialized
            - ready
            - replicas
            - weight
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name must have at most 50 characters
          rule: size(self.metadata.name) <= 50
        - message: fill cannot be turned off; to stop filling, keep fill and set replicas
            to 0, which retires no identity
          rule: '!has(oldSelf.spec.fill) || !oldSelf.spec.fill || (has(self.spec.fill)
            && self.spec.fill)'
    served: true
    storage: true
    subresources:
      scale:
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
