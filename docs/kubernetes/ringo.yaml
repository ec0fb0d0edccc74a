# A three-node Ringo cluster; see docs/operations/install.md#run-on-kubernetes.

apiVersion: v1
kind: ConfigMap
metadata:
  name: ringo
data:
  ringo.conf: |
    ringo {
      node.data = /var/lib/ringo
      # Nodes find each other by stable pod names, so they need no access to the Kubernetes API.
      node.host = ${POD_NAME}.ringo
      node.join = ["ringo-0.ringo:25520", "ringo-1.ringo:25520", "ringo-2.ringo:25520"]
      # `kubectl port-forward` connects to 127.0.0.1 in the pod.
      http.listen-on-loopback = on
      transport.port = 25521
      http.s3.port = 9000
      tls.directory = /etc/ringo-tls
      http.admin-token-file = /etc/ringo-tls/token
    }
---
# Headless service that gives all pods DNS names, including those that are not ready.
apiVersion: v1
kind: Service
metadata:
  name: ringo
  labels: {app: ringo}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: ringo}
  ports:
    - {name: cluster, port: 25520}
    - {name: transport, port: 25521}
---
# For clients.
apiVersion: v1
kind: Service
metadata:
  name: ringo-http
  labels: {app: ringo}
spec:
  selector: {app: ringo}
  ports:
    - {name: https, port: 15000}
    - {name: s3, port: 9000}
---
# Only Ringo pods may reach the node-to-node ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ringo
spec:
  podSelector:
    matchLabels: {app: ringo}
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: ringo}
    - ports:
        - {port: 15000}
        - {port: 9000}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ringo
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: ringo}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ringo
spec:
  serviceName: ringo
  replicas: 3
  # After a full restart, each node waits for a majority.
  podManagementPolicy: Parallel
  # Lets a node catch up before the next one is restarted.
  minReadySeconds: 30
  selector:
    matchLabels: {app: ringo}
  template:
    metadata:
      labels: {app: ringo}
    spec:
      terminationGracePeriodSeconds: 200
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: ringo}
      containers:
        - name: ringo
          image: ringo:0.4.0
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - {name: RINGO_JAVA_OPTS, value: "-XX:MaxRAMPercentage=60"}
            # For `kubectl exec ringo-0 -- ringo status`.
            - {name: RINGO_URL, value: "https://$(POD_NAME).ringo:15000"}
            - {name: RINGO_CA, value: /etc/ringo-tls/ca.crt}
            - name: RINGO_TOKEN
              valueFrom:
                secretKeyRef: {name: ringo-tls, key: token}
          ports:
            - {name: cluster, containerPort: 25520}
            - {name: transport, containerPort: 25521}
            - {name: https, containerPort: 15000}
            - {name: s3, containerPort: 9000}
          startupProbe:
            httpGet: {path: /ready, port: https, scheme: HTTPS}
            periodSeconds: 5
            # 20 minutes.
            failureThreshold: 240
          readinessProbe:
            httpGet: {path: /ready, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /alive, port: https, scheme: HTTPS}
            timeoutSeconds: 10
            failureThreshold: 6
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/ringo}
            - {name: settings, mountPath: /opt/ringo/conf}
            - {name: tls, mountPath: /etc/ringo-tls}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: settings
          configMap: {name: ringo}
        - name: tls
          secret: {secretName: ringo-tls}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
