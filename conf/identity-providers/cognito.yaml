# Login with Amazon Cognito. Copy this section into the configuration of every node, and replace the words in capitals. CLIENT_ID is your
# page's OAuth client ID.
#
# Log in with Cognito's access token. If the `iss` claim of your tokens begins with https://issuer-cognito-idp, use
# cognito-updated-issuer.yaml instead of this file.
auth:
  algorithms: [RS256]
  keysUrl: https://cognito-idp.REGION.amazonaws.com/POOL/.well-known/jwks.json
  issuer: https://cognito-idp.REGION.amazonaws.com/POOL
  audienceClaim: client_id
  audience: CLIENT_ID
  requiredClaims: [token_use=access]
  # The rights of everybody who can sign in. Put the names of your own channels here.
  defaultAllow:
    - documents=subscribe,get,create,acquire,release
