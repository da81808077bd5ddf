# For the post-service of the soak test.
certificateSecret: node-3-post
postServices: {caSecret: node-3-post, generateFor: [node-3-post-services]}
