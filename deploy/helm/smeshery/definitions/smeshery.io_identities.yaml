---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.22.0
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: identities.smeshery.io
spec:
  group: smeshery.io
  names:
    categories:
    - smeshery
    kind: Identity
    listKind: IdentityList
    plural: identities
    singular: identity
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.state
      name: State
      type: string
    - jsonPath: .status.signing
      name: Signing
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Status
      type: string
    - jsonPath: .status.initialized
      name: Init
      type: string
    - jsonPath: .status.labelsPerSecond
      name: Labels/s
      type: integer
    - jsonPath: .status.eta
      name: ETA
      type: string
    - jsonPath: .status.epoch
      name: Epoch
      type: integer
    - jsonPath: .status.weight
      name: Weight
      type: integer
    - jsonPath: .status.deadline
      name: Deadline
      type: string
    - jsonPath: .status.lastReward.time
      name: Last-Reward
      type: date
    - jsonPath: .status.units
      name: Units
      priority: 1
      type: integer
    - jsonPath: .status.disk
      name: Disk
      priority: 1
      type: string
    - jsonPath: .status.schedule
      name: Schedule
      priority: 1
      type: string
    - jsonPath: .status.id
      name: ID
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          Identity is one smesher: a key in the Secret NAME-key, and PoST data on a StoragePool disk. Its labels are its tags.
          Deleting the resource retires the identity, keeps the key and the data, and adds the Secret NAME-records.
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
            description: IdentitySpec is the desired state of an identity.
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
            type: object
            x-kubernetes-validations:
            - message: units is required unless existingKey is set
              rule: has(self.units) || has(self.existingKey) && self.existingKey
          status:
            description: IdentityStatus is the observed state of an identity.
            properties:
              change:
                description: The progress of a resize or move, or why it is waiting.
                type: string
              checkedSecret:
                description: The UID and version of the Secret from which the key
                  was imported.
                type: string
              conditions:
                description: KeyImported and Ready.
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
              deadline:
                description: When its next registration or ATX is due.
                format: date-time
                type: string
              disk:
                description: Where its data is, as WORKER:DISK.
                type: string
              epoch:
                description: The publish epoch of the last ATX.
                format: int64
                type: integer
              eta:
                description: The remaining initialization time at that speed.
                type: string
              id:
                description: The public key in hex, once the node has imported the
                  key.
                type: string
              initialized:
                description: The share of the labels that have been written.
                type: string
              labelsPerSecond:
                description: The current initialization speed.
                format: int64
                type: integer
              lastReward:
                description: Reward is what an identity earned in a layer.
                properties:
                  layer:
                    format: int64
                    type: integer
                  smidge:
                    format: int64
                    type: integer
                  time:
                    format: date-time
                    type: string
                required:
                - layer
                - smidge
                - time
                type: object
              phase:
                description: The state's name in the node's API, such as waiting_for_poet.
                  Use this in scripts.
                type: string
              schedule:
                description: The PoET schedule of its pending ATX, or else of its
                  next one.
                type: string
              signing:
                description: 'The signing state: active, or else listening, halted
                  or retired with a reason code.'
                type: string
              state:
                description: The state as shown by the console and the CLI, such as
                  "waiting for PoET".
                type: string
              tagsAdopted:
                description: The resource has received the tags that the node had
                  for this key. Since then, its labels are the tags.
                type: boolean
              ticket:
                description: The value for the annotation that confirms a key transfer,
                  while one is required.
                type: string
              units:
                description: The size that is in use.
                format: int64
                type: integer
              weight:
                description: The weight of the last ATX.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name must have at most 56 characters
          rule: size(self.metadata.name) <= 56
    served: true
    storage: true
    subresources:
      status: {}
