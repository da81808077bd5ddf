version: v2
lint:
  use: [STANDARD]
  ignore_only:
    # Methods return the resource itself, as in Google's API guidelines, and several return the same one.
    RPC_REQUEST_RESPONSE_UNIQUE: [smeshery]
    RPC_RESPONSE_STANDARD_NAME: [smeshery]
