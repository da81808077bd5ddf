version: v2
lint:
  use: [STANDARD]
  ignore_only:
    # Methods return the resource itself, as in Google's API guidelines, and several return the same one.
    RPC_REQUEST_RESPONSE_UNIQUE: [smeshery]
    RPC_RESPONSE_STANDARD_NAME: [smeshery]
breaking:
  use: [PACKAGE, WIRE_JSON]
  ignore_only:
    # No other program uses these messages. A field may go if its number and its name are reserved.
    FIELD_NO_DELETE: [bus]
    ENUM_VALUE_NO_DELETE: [bus]
