# Login with Microsoft Entra. Copy this section into the configuration of every node, and replace the words in capitals. CLIENT_ID is your
# page's OAuth client ID.
#
# Register an API for the nodes, and set `requestedAccessTokenVersion: 2` in its manifest. API_ID is that API's client ID. Give the API a
# scope (SCOPE below), which the page must request. Otherwise Entra issues a token for Microsoft Graph, which the nodes cannot verify.
#
# Use the `oid` claim as the page's `userId`, because a user's `sub` differs between applications.
#
# To admit several Entra tenants, replace TENANT with `common` in keysUrl, and list the issuer of each tenant.
auth:
  algorithms: [RS256]
  keysUrl: https://login.microsoftonline.com/TENANT/discovery/v2.0/keys
  issuer: https://login.microsoftonline.com/TENANT/v2.0
  audience: API_ID
  userClaim: oid
  requiredClaims: [scp=SCOPE, azp=CLIENT_ID]
  # The rights of everybody who can sign in. Put the names of your own channels here.
  defaultAllow:
    - documents=subscribe,get,create,acquire,release
