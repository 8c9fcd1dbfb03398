# syntax=docker/dockerfile:1
# The image for a node. Build it from the root of the repository:  docker build -f conf/docker/Dockerfile -t rtm-locks .
# Configure it with RTM_… variables; conf/rtm-locks.yaml documents each setting. A single node needs a volume and the login secret:
#   docker run -d --name rtm-locks -p 8080:8080 -v rtm-locks:/var/lib/rtm-locks -e RTM_AUTH_HMAC_SECRET rtm-locks
# After the first start, and only then, run:
#   docker exec rtm-locks rtm-locks init --new
# If you mount your own settings file, set data.dir in it, or RTM_DATA_DIR.

# The image embeds the JDK of the first base image. To get its security fixes, build again with --pull.
# To use other base images, pass --build-arg. The first needs a JDK and Maven, the second the system libraries of that JDK, and the third
# Node.js and npm in /usr/local.
ARG BUILD_IMAGE=maven:3.10-eclipse-temurin-25-noble
ARG BASE_IMAGE=ubuntu:24.04
ARG NODE_IMAGE=node:26-slim

FROM $NODE_IMAGE AS node

FROM $BUILD_IMAGE AS build
COPY --from=node /usr/local/bin/node /usr/local/bin/
COPY --from=node /usr/local/lib/node_modules/npm /usr/local/lib/node_modules/npm
RUN ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/local/bin/npm
# Node.js needs this library.
RUN ldconfig -p | grep -q libatomic || (apt-get update && apt-get install --yes --no-install-recommends libatomic1)
WORKDIR /src
COPY pom.xml ./
COPY .mvn .mvn
COPY src src
COPY conf conf
COPY web-demo web-demo
COPY LICENSE NOTICE package.json ./
RUN mvn --batch-mode --no-transfer-progress -DskipTests -Parchive verify
# The default data folder is in the image's settings file. A variable would override the data.dir of an operator's own file.
RUN sed -i 's,^  dir: ""$,  dir: /var/lib/rtm-locks,' target/rtm-locks/conf/rtm-locks.yaml

FROM $BASE_IMAGE
RUN useradd --system --uid 10001 --no-create-home --shell /usr/sbin/nologin rtm-locks \
    && install -d -m 700 -o 10001 /var/lib/rtm-locks
# The content of the archive: the jar, its Java runtime, the AOT caches and the launcher.
COPY --from=build /src/target/rtm-locks /opt/rtm-locks
WORKDIR /opt/rtm-locks
USER 10001

# Clients connect from outside the container. The management port stays on 127.0.0.1, where the health check uses it.
ENV RTM_HTTP_HOST=0.0.0.0 \
    LANG=C.UTF-8 \
    PATH=/opt/rtm-locks/bin:/opt/rtm-locks/runtime/bin:$PATH
EXPOSE 8080

# Checks liveness rather than readiness, which is the command's default, because Swarm restarts an unhealthy container. A node that waits
# for other nodes or for `init` is therefore healthy.
# Each check starts a JVM, so the interval is long. Kubernetes uses HTTP probes instead.
# The check gets an empty environment, because the node's Java options may start an agent or open a port for JMX.
HEALTHCHECK --interval=15s --timeout=5s --start-period=60s --retries=3 \
    CMD ["env", "-i", "/opt/rtm-locks/bin/rtm-locks", "health", "--url", "http://127.0.0.1:9080/health/live"]

# The launcher replaces itself with Java, which becomes process 1, receives the signal and drains.
STOPSIGNAL SIGTERM
ENTRYPOINT ["rtm-locks"]
CMD ["serve"]
