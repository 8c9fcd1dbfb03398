# The settings for production, the same on every node. The systemd unit, the Compose file and the Kubernetes manifest all use this file, and
# add only names, addresses, paths and secrets as variables. `rtm-locks config default` describes every setting.
http:
  host: 0.0.0.0
  # The origins of your app's pages.
  allowedOrigins: ["https://app.example.com"]

# Your backend signs the login tokens. To accept those of an identity provider, append its file from identity-providers/ here.
# Tokens may last up to seven days. If yours are always shorter, lower auth.tokenLifeMaxSeconds, for example to 2h.
