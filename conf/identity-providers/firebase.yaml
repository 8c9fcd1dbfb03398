# Login with Firebase. Copy this section into the configuration of every node, and replace the words in capitals.
#
# Log in with Firebase's ID token. Leave out requiredClaims if anonymous users may hold locks.
auth:
  algorithms: [RS256]
  keysUrl: https://www.googleapis.com/robot/v1/metadata/x509/securetoken@system.gserviceaccount.com
  issuer: https://securetoken.google.com/PROJECT
  audience: PROJECT
  requiredClaims: [firebase.sign_in_provider!=anonymous]
  # The rights of everybody who can sign in. Put the names of your own channels here.
  defaultAllow:
    - documents=subscribe,get,create,acquire,release
