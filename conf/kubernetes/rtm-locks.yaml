# A cluster of three nodes as a StatefulSet. Create the secrets once:
#   kubectl create secret generic rtm-locks $(for s in cluster hmac management; do echo --from-literal=$s=$(openssl rand -hex 32); done)
# Put your app's origin into conf/production.yaml and your image into this file, and apply both. It is safe to repeat that:
#   kubectl create configmap rtm-locks-settings --from-file=conf/production.yaml --dry-run=client -o yaml | kubectl apply -f -
#   kubectl apply -f conf/kubernetes/rtm-locks.yaml
# New pods run, but are not ready until you begin the cluster. Do that only after the first start:
#   until kubectl exec rtm-locks-0 -- rtm-locks init --new; do sleep 2; done
# Changed settings take effect with  kubectl rollout restart statefulset rtm-locks
#
# To try it on one machine with kind or minikube, apply this file as follows, so that the pods share the machine and request less of it:
#   docker build -f conf/docker/Dockerfile -t rtm-locks .
#   kind load docker-image rtm-locks        (or: minikube image load rtm-locks)
#   sed -e '/several machines/d' -e 's/cpu: 500m, memory: 1Gi/memory: 256Mi/' conf/kubernetes/rtm-locks.yaml | kubectl apply -f -
#   until kubectl exec rtm-locks-0 -- rtm-locks init --new; do sleep 2; done
#   kubectl rollout status statefulset rtm-locks
#   kubectl port-forward service/rtm-locks 8080        (clients connect to ws://localhost:8080/rtm)
#
# Change the size and the image only in this file, because the next apply would undo any other change, and end several pods at once.
# If the cluster is already running, first make sure that `replicas` is the size that  kubectl get statefulset rtm-locks  shows.
# To add nodes, raise `replicas` and apply the file.
# To remove nodes, go one at a time and start with the highest number. When this has succeeded, lower `replicas` by one and apply the file:
#   kubectl exec rtm-locks-0 -- rtm-locks nodes remove rtm-locks-4
# To stop the whole cluster, scale it to zero, because deleted pods come back. The signal ends the wait of the preStop hook:
#   kubectl scale statefulset rtm-locks --replicas=0
#   for pod in $(kubectl get pods -l app=rtm-locks -o name); do kubectl exec "$pod" -- sh -c 'kill 1' & done; wait
# To make a backup beside the data folder, and fetch it:
#   kubectl exec rtm-locks-0 -- sh -c 'cd /var/lib/rtm-locks && rm -rf copy && rtm-locks data backup data copy'
#   kubectl cp rtm-locks-0:/var/lib/rtm-locks/copy "backup-$(date +%FT%H%M%S)"
# For a rolling upgrade, make a backup and then apply this file with the new image, which replaces one pod at a time.
# To upgrade with a short stop, pull the new image onto the machines, put it into this file, and then replace all pods at once:
#   kubectl patch statefulset rtm-locks -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
#   kubectl set image statefulset/rtm-locks node=NEW_IMAGE
#   kubectl delete pods -l app=rtm-locks --wait=false
#   for pod in $(kubectl get pods -l app=rtm-locks -o name); do kubectl exec "$pod" -- sh -c 'kill 1' & done; wait
#   kubectl patch statefulset rtm-locks -p '{"spec":{"updateStrategy":{"type":"RollingUpdate"}}}'
# Clients need an Ingress with TLS in front of the Service rtm-locks. Its timeout for WebSockets should be an hour or more.
apiVersion: v1
kind: ConfigMap
metadata:
  name: rtm-locks-addresses
  labels: {app: rtm-locks}
data:
  # The kubelet sends its probes to the address of the pod. The NetworkPolicy below restricts access to this port.
  RTM_MANAGEMENT_HOST: 0.0.0.0
  RTM_MANAGEMENT_TOKEN_FILE: /etc/rtm-locks/secrets/management
  # The pods that form the initial cluster. Later pods find it through the same names, so do not change these lines when you scale up.
  RTM_CLUSTER_SIZE: "3"
  RTM_CLUSTER_MEMBERS: >-
    rtm-locks-0.rtm-locks-nodes:5701,rtm-locks-1.rtm-locks-nodes:5701,rtm-locks-2.rtm-locks-nodes:5701
  RTM_CLUSTER_SECRET_FILE: /etc/rtm-locks/secrets/cluster
  # On the pod's persistent volume.
  RTM_DATA_DIR: /var/lib/rtm-locks/data
  RTM_AUTH_HMAC_SECRET_FILE: /etc/rtm-locks/secrets/hmac
  # The networks of the Ingress, whose X-Forwarded-For names the clients. Narrow them down to your pod network, and remove this line if
  # clients connect directly.
  RTM_HTTP_TRUSTED_PROXIES: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,100.64.0.0/10,fc00::/7
---
# Clients connect here. It includes only nodes that serve as well as any other.
apiVersion: v1
kind: Service
metadata:
  name: rtm-locks
  labels: {app: rtm-locks}
spec:
  selector: {app: rtm-locks}
  ports:
    - {name: clients, port: 8080, targetPort: clients}
---
# Nodes find each other here. It includes nodes that are not ready, because a new cluster begins only when all nodes answer.
apiVersion: v1
kind: Service
metadata:
  name: rtm-locks-nodes
  labels: {app: rtm-locks}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: rtm-locks}
  ports:
    - {name: cluster, port: 5701, targetPort: cluster}
---
# The cluster needs two of three nodes, so only one may be evicted at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rtm-locks
  labels: {app: rtm-locks}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: rtm-locks}
---
# Allows clients on the client port, nodes on all ports, and the monitoring namespace on the management port. The kubelet on a pod's own
# machine is always allowed.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rtm-locks
  labels: {app: rtm-locks}
spec:
  podSelector:
    matchLabels: {app: rtm-locks}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: clients}]
    - from:
        - podSelector:
            matchLabels: {app: rtm-locks}
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
      ports: [{port: management}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rtm-locks
  labels: {app: rtm-locks}
spec:
  serviceName: rtm-locks-nodes
  replicas: 3
  # Starts all pods together, because none is ready before `init`, which needs all. Updates still restart one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {app: rtm-locks}
  template:
    metadata:
      labels: {app: rtm-locks}
    spec:
      # Up to 125 s for the preStop hook, and 15 s in which the node drains.
      terminationGracePeriodSeconds: 150
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      # Keeps the nodes on separate machines: losing a machine that runs two of them would stop the cluster.
      affinity: # several machines
        podAntiAffinity: # several machines
          requiredDuringSchedulingIgnoredDuringExecution: # several machines
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: rtm-locks}}} # several machines
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: rtm-locks}
      containers:
        - name: node
          image: rtm-locks
          # Without a tag Kubernetes would look for the image in a registry, even if the machine already has it.
          imagePullPolicy: IfNotPresent
          args: [serve]
          envFrom:
            - configMapRef: {name: rtm-locks-addresses}
          env:
            # rtm-locks-0 and so on: unique, and the same after a restart.
            - name: RTM_NODE_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: RTM_CLUSTER_HOST
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          ports:
            - {name: clients, containerPort: 8080}
            - {name: management, containerPort: 9080}
            - {name: cluster, containerPort: 5701}
          # Allows ten minutes for the node to become ready for the first time, because the other nodes may start late. A node that
          # waits for an operator passes this probe and the liveness probe, so it is not restarted, and gets no clients.
          # This probe paces a rolling update: it passes when the other nodes have confirmed the replicas of this one.
          startupProbe:
            httpGet: {path: /health/started, port: management}
            periodSeconds: 2
            failureThreshold: 300
            terminationGracePeriodSeconds: 10
          readinessProbe:
            httpGet: {path: /health/serving, port: management}
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 2
          # Fails only if a restart would help. Do not use /health/ready here: a node without a quorum must wait, not restart.
          livenessProbe:
            httpGet: {path: /health/live, port: management}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 3
            # The preStop hook also runs after a failed probe, and would wait in vain for a node that does not respond.
            terminationGracePeriodSeconds: 10
          lifecycle:
            # Gives the Service time to remove the pod before the node drains, and waits until the other nodes can do without it.
            # The check runs without the node's Java options, which may start an agent or open a port for JMX.
            preStop:
              exec:
                command: [timeout, "125", sh, -c,
                  "unset JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS; sleep 5; until rtm-locks health --stoppable; do sleep 2; done"]
          # A node needs no CPU limit, because it starts only a few event loops even on a machine with many cores.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: secrets, mountPath: /etc/rtm-locks/secrets, readOnly: true}
            - {name: settings, mountPath: /opt/rtm-locks/conf/rtm-locks.yaml, subPath: production.yaml, readOnly: true}
            - {name: data, mountPath: /var/lib/rtm-locks}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: secrets
          secret: {secretName: rtm-locks, defaultMode: 0440}
        - name: settings
          configMap: {name: rtm-locks-settings}
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        # Choose a storageClassName with local or fast disks: every change must be synced on two of them.
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
