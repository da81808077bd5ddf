# For `smeshery network create`. They make fastnet slower, so that two cores can run Kubernetes, too.
main: {layer-duration: 20s}
hare3: {preround-delay: 4s, round-duration: 1s}
poet: {phase-shift: 50s, cycle-gap: 50s, grace-period: 20s}
# It ends before the first graceful shutdown of an epoch: a new leader could not continue it.
beacon: {beacon-proposal-duration: 3s, beacon-first-voting-round-duration: 4s, beacon-rounds-number: 2}
post: {post-max-numunits: 16}
