# As deploy/kind/settings.yaml, with epochs of four minutes: three are between a registration and the next cycle gap, in
# which two cores can replace all pods of two nodes.
main: {layer-duration: 20s, layers-per-epoch: 12}
hare3: {preround-delay: 4s, round-duration: 1s}
poet: {phase-shift: 150s, cycle-gap: 60s, grace-period: 20s}
tortoise: {tortoise-hdist: 10}
post: {post-max-numunits: 16}
