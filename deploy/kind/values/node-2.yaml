# For the post-service of the tests.
certificateSecret: node-2-post
postServices: {caSecret: node-2-post, generateFor: [node-2-post-services]}
