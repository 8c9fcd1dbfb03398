# Login with Keycloak. Copy this section into the configuration of every node, and replace the words in capitals. CLIENT_ID is your page's
# OAuth client ID.
#
# API_ID is any name that you choose for the lock service. In Keycloak, create a client scope with an "Audience" mapper that adds this name
# to access tokens, and assign the scope to your page's client. `typ=Bearer` admits only access tokens, not ID tokens.
auth:
  mode: jwt
  algorithms: [RS256]
  keysUrl: https://HOST/realms/REALM/protocol/openid-connect/certs
  issuer: https://HOST/realms/REALM
  audience: API_ID
  requiredClaims: [typ=Bearer, azp=CLIENT_ID]
  # The rights of everybody who can sign in. Put the names of your own channels here.
  defaultAllow:
    - documents=subscribe,get,create,acquire,release
