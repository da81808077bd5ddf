mode: split
certificateSecret: post
postServices: {caSecret: post, generateFor: [node.example, 192.0.2.7]}
