# On the network's second schedule, whose PoET has a later phase.
apiVersion: smeshery.io/v1alpha1
kind: IdentitySet
metadata: {name: late}
spec: {release: node-0, replicas: 1, units: 2, placement: rack, schedule: late}
