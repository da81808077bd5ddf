# Tests stop it together with node-0. The others keep two thirds of the weight.
identities: {units: 2}
