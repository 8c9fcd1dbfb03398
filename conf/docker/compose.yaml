# A cluster of three nodes on this machine. Run these commands from the root of the repository:
#
#   mkdir -p -m 700 secrets && openssl rand -hex 32 > secrets/cluster && openssl rand -hex 32 > secrets/hmac
#   docker compose -f conf/docker/compose.yaml --project-directory . up --build -d
#
# New nodes serve nobody until you begin the cluster. Do that only after the first start:
#   until docker compose … exec node-a rtm-locks init --new; do sleep 1; done
#
# Git and the image's build both ignore the folder secrets.
# The settings are in conf/production.yaml: put your app's origin there.
# Clients connect to ws://localhost:8080/rtm, or to the ports 8081 and 8082, and need a token with rights:
#   docker compose … exec node-a rtm-locks token create -u alice --allow 'documents=*'
# The management ports stay inside the containers. For Prometheus and the admin page, add monitoring.yaml.
# Restart one node at a time, when the others can do without it, and wait until it is ready:
#   until docker compose … exec node-a rtm-locks health --stoppable; do sleep 1; done
#   docker compose … restart node-a
#   until docker compose … exec node-a rtm-locks health; do sleep 1; done
# To upgrade with a short stop, make a backup, and then run `build`, `stop` and `up -d`.
# Make a backup, and fetch it:
#   docker compose … exec node-a sh -c 'cd /var/lib/rtm-locks && rm -rf copy && rtm-locks data backup . copy'
#   docker compose … cp node-a:/var/lib/rtm-locks/copy "backup-$(date +%FT%H%M%S)"
name: rtm-locks

x-node: &node
  # node-a builds the image for all nodes.
  image: rtm-locks
  pull_policy: never
  # The heap is half of this. Without a limit, each node would take half of the machine's memory.
  mem_limit: 1g
  restart: unless-stopped
  # A node drains within 15 s.
  stop_grace_period: 25s
  secrets: [cluster, hmac]
  configs: [{source: settings, target: /opt/rtm-locks/conf/rtm-locks.yaml}]
  read_only: true
  # The node unpacks the native library of its network transport here, so the mount must allow executables.
  tmpfs: ["/tmp:exec"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-environment: &environment
  RTM_CLUSTER_MEMBERS: 10.87.0.11:5701,10.87.0.12:5701,10.87.0.13:5701
  RTM_CLUSTER_SIZE: "3"
  RTM_CLUSTER_SECRET_FILE: /run/secrets/cluster
  RTM_DATA_DIR: /var/lib/rtm-locks
  RTM_AUTH_HMAC_SECRET_FILE: /run/secrets/hmac

services:
  node-a:
    <<: *node
    build:
      context: .
      dockerfile: conf/docker/Dockerfile
    environment:
      <<: *environment
      RTM_NODE_NAME: node-a
      RTM_CLUSTER_HOST: 10.87.0.11
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["data-a:/var/lib/rtm-locks"]
    networks: {nodes: {ipv4_address: 10.87.0.11}}
  node-b:
    <<: *node
    environment:
      <<: *environment
      RTM_NODE_NAME: node-b
      RTM_CLUSTER_HOST: 10.87.0.12
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["data-b:/var/lib/rtm-locks"]
    networks: {nodes: {ipv4_address: 10.87.0.12}}
  node-c:
    <<: *node
    environment:
      <<: *environment
      RTM_NODE_NAME: node-c
      RTM_CLUSTER_HOST: 10.87.0.13
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["data-c:/var/lib/rtm-locks"]
    networks: {nodes: {ipv4_address: 10.87.0.13}}

networks:
  nodes:
    ipam:
      config: [{subnet: 10.87.0.0/24}]

# `docker compose … down -v` deletes these volumes, and all locks with them.
volumes:
  data-a:
  data-b:
  data-c:

configs:
  settings: {file: ./conf/production.yaml}

secrets:
  cluster: {file: ./secrets/cluster}
  hmac: {file: ./secrets/hmac}
