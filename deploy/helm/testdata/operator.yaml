mode: split
operator: {enabled: true}
identities: {count: 0}
services: {post-worker: {replicas: 0}, activation: {accessMode: ReadWriteMany}}
