# Login with Supabase. Copy this section into the configuration of every node, and replace the words in capitals.
#
# Log in with Supabase's access token. Your project must use JWT signing keys, not the legacy JWT secret. Below, `is_anonymous!=true`
# refuses anonymous users. `client_id=` refuses any token with a `client_id`, which Supabase issues to other applications that sign in
# through your project.
auth:
  algorithms: [ES256, RS256]
  keysUrl: https://PROJECT.supabase.co/auth/v1/.well-known/jwks.json
  issuer: https://PROJECT.supabase.co/auth/v1
  audience: authenticated
  requiredClaims: [is_anonymous!=true, client_id=]
  # The rights of everybody who can sign in. Put the names of your own channels here.
  defaultAllow:
    - documents=subscribe,get,create,acquire,release
