p2p: {service: {type: LoadBalancer}, advertise: [/dns4/a.example/tcp/7513]}
api: {service: {type: LoadBalancer}}
workers: {service: {type: NodePort}}
