# For `smeshery network create`. They make fastnet slower, so that two cores can run Kubernetes, too.
main: {layer-duration: 20s}
hare3: {preround-delay: 4s, round-duration: 1s}
poet: {phase-shift: 50s, cycle-gap: 50s, grace-period: 20s}
# As on mainnet. The weight follows the speed of the PoET, which varies tenfold on a busy machine. With fastnet's
# distance of 4, the light votes of one epoch are then too few for the next, and the weak coin decides on their blocks.
tortoise: {tortoise-hdist: 10}
post: {post-max-numunits: 16}
