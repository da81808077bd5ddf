mode: split
generateCredentials: false
postgres: {url: "postgres://[2001:db8::7]:6432/node", ownerSecret: owner, caSecret: db-ca}
nats: {url: "nats://a:4222,nats://b:4223", keySecret: nats, caSecret: nats-ca}
networkPolicy: {egress: [{ports: [{port: 3000}]}]}
