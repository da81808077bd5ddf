version: v2
lint:
  use: [STANDARD]
  ignore_only:
    # Methods return the resource itself, as in Google's API guidelines, and several return the same one.
    RPC_REQUEST_RESPONSE_UNIQUE: [smeshery]
    RPC_RESPONSE_STANDARD_NAME: [smeshery]
    # The values of IdentityState have the same names as in the database and in metrics.
    ENUM_VALUE_PREFIX: [smeshery/v1/node.proto]
    ENUM_VALUE_UPPER_SNAKE_CASE: [smeshery/v1/node.proto]
    ENUM_ZERO_VALUE_SUFFIX: [smeshery/v1/node.proto]
