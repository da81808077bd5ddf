coinbase: ""
identities: {count: 0}
