# For `smeshery network create`: epochs of 48 seconds. The PoET works for only 12 of them, which leaves the cores to the pods.
main: {layer-duration: 12s}
hare3: {preround-delay: 2500ms, round-duration: 600ms}
poet: {phase-shift: 36s, cycle-gap: 36s, grace-period: 20s}
post: {post-max-numunits: 16}
