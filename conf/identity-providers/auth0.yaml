# Login with Auth0. Copy this section into the configuration of every node, and replace the words in capitals. CLIENT_ID is your page's
# OAuth client ID.
#
# In Auth0, register an API for the nodes. Its identifier is API_ID. The page must request its access token with API_ID as the `audience`,
# or Auth0 issues an opaque token, which the nodes cannot verify. Auth0 puts the client ID into either `azp` or `client_id`, depending on
# the API's settings, so requiredClaims accepts both.
auth:
  algorithms: [RS256]
  keysUrl: https://DOMAIN/.well-known/jwks.json
  issuer: https://DOMAIN/
  audience: API_ID
  requiredClaims: [azp=CLIENT_ID or client_id=CLIENT_ID]
  # The rights of everybody who can sign in. Put the names of your own channels here.
  defaultAllow:
    - documents=subscribe,get,create,acquire,release
