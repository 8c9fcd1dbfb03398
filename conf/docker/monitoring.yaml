# Opens the management ports of the nodes in compose.yaml to this machine, for Prometheus and the admin page:
#
#   openssl rand -hex 32 > secrets/management
#   docker compose -f conf/docker/compose.yaml -f conf/docker/monitoring.yaml --project-directory . up --build -d
#
# Give both files to every later command. If the cluster is already running, apply this file to one node at a time, with `up -d node-a` and
# so on, and wait between the nodes as for a restart in compose.yaml.
#
# http://localhost:9080/admin asks for the content of secrets/management. In step 7 of the manual's page "Go live", the targets
# of Prometheus are localhost:9080, 9081 and 9082, or node-a:9080 and so on if it runs in a container on the network rtm-locks_nodes.
# Metrics need no token, and the ports have no TLS. To reach them from another machine, replace 127.0.0.1 with a private address.
x-node: &node
  environment:
    RTM_MANAGEMENT_HOST: 0.0.0.0
    RTM_MANAGEMENT_TOKEN_FILE: /run/secrets/management
  secrets: [management]

services:
  node-a:
    <<: *node
    ports: ["127.0.0.1:9080:9080"]
  node-b:
    <<: *node
    ports: ["127.0.0.1:9081:9080"]
  node-c:
    <<: *node
    ports: ["127.0.0.1:9082:9080"]

secrets:
  management: {file: ./secrets/management}
