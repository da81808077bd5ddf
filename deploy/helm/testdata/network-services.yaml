mode: split
nats: {restartOnUpgrade: false}
networkServices:
  keySecret: keys
  bootnodes:
    service: {type: LoadBalancer}
    instances:
      "0": {advertise: /dns4/boot-0.example/tcp/7513, service: {annotations: {address: 192.0.2.7}}}
      "1": {advertise: /ip4/192.0.2.8/tcp/31514, service: {type: NodePort, nodePort: 31514}}
  poets:
    nodeSelector: {cores: fast}
    instances:
      main: {}
      late: {phaseShift: 288h, cycleGap: 30m}
  certifier:
    enabled: true
    url: https://certifier.example
    publicKey: O2onvM62pC1io6jQKm8Nc2UyFXcd4kOmOsBIoYtZ2ik=
    config:
      post_cfg: {k1: 26, k2: 37, pow_difficulty: 000dfb23b0979b4b000000000000000000000000000000000000000000000000}
      init_cfg: {min_num_units: 4, max_num_units: 4294967295, labels_per_unit: 4294967296, scrypt: {"n": 8192, r: 1, p: 1}}
  bootstrap: {enabled: true, service: {type: NodePort}}
