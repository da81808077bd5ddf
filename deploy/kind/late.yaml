# On node-0's second schedule, with the PoET of the chart network.
apiVersion: smeshery.io/v1alpha1
kind: IdentitySet
metadata: {name: late}
spec: {release: node-0, replicas: 1, units: 2, placement: rack, schedule: late}
