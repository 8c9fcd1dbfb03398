# Login with Keycloak. Copy this section into the configuration of every node, and replace the words in capitals. CLIENT_ID is your page's
# OAuth client ID.
#
# API_ID is any name that you choose for the lock service. In Keycloak, create a client scope with an "Audience" mapper that adds this name
# to access tokens, and assign the scope to your page's client. `typ=Bearer` admits only access tokens, not ID tokens.
#
# For a backend, create a second client with a service account and the same client scope. Add a "Hardcoded claim" mapper to that client
# only, not to the shared scope, or every user would get the backend's rights. Its claim is `allow`, of the type JSON, with a list such as
# ["documents=get,create,acquire,release"]. Admit both clients with `azp=CLIENT_ID or azp=BACKEND_ID`.
#
# A user ID is the token's `sub`, which in Keycloak is a UUID, also for a service account. Webhooks and the journal show that UUID.
auth:
  algorithms: [RS256]
  keysUrl: https://HOST/realms/REALM/protocol/openid-connect/certs
  issuer: https://HOST/realms/REALM
  audience: API_ID
  requiredClaims: [typ=Bearer, azp=CLIENT_ID]
  # The rights of everybody who can sign in. Put the names of your own channels here.
  defaultAllow:
    - documents=subscribe,get,create,acquire,release
