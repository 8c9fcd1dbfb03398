# The static configuration of Traefik 3 in front of the nodes. Merge it into /etc/traefik/traefik.yaml.

entryPoints:
  websecure:
    address: ":443"
    http:
      # Traefik would otherwise normalize the path, and so change the names in it. This applies to all routes of the entry point.
      sanitizePath: false
    transport:
      lifeCycle:
        # A stopping Traefik accepts no connections, but by default waits 10 s for open responses, which is as long as the default ttl.
        graceTimeOut: 1s

providers:
  file:
    filename: /etc/traefik/routes.yaml
