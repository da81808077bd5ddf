mode: split
poet: {enabled: true, service: {type: NodePort}}
nats: {restartOnUpgrade: false}
