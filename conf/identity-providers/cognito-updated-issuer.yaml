# Login with Amazon Cognito with the updated issuer. Copy this section into the configuration of every node, and replace the words in
# capitals. CLIENT_ID is your page's OAuth client ID.
#
# Log in with Cognito's access token. If the `iss` claim of your tokens begins with https://issuer-cognito-idp, your user pool has the
# issuer type UPDATED, which AWS recommends. Use these settings, which have that host name in both URLs. For any other pool, use
# cognito.yaml.
#
# REGION is the primary region of the pool. To change a pool's issuer type, see auth.trustUserClaim in conf/rtm-locks.yaml.
auth:
  algorithms: [RS256]
  keysUrl: https://issuer-cognito-idp.REGION.amazonaws.com/POOL/.well-known/jwks.json
  issuer: https://issuer-cognito-idp.REGION.amazonaws.com/POOL
  audienceClaim: client_id
  audience: CLIENT_ID
  requiredClaims: [token_use=access]
  # The rights of everybody who can sign in. Put the names of your own channels here.
  defaultAllow:
    - documents=subscribe,get,create,acquire,release
