# A cluster of the broker. It needs the Secret "viewstamp", and is founded once by hand. The
# page docs/broker/kubernetes.md has the steps.
apiVersion: v1
kind: Service
metadata:
  name: viewstamp-pods # It gives each pod a host name that outlasts the pod's address.
  labels: {app.kubernetes.io/name: viewstamp} # A ServiceMonitor selects the Service by this label.
spec:
  clusterIP: None
  publishNotReadyAddresses: true # A pod becomes ready only after its peers have reached it.
  selector: {app.kubernetes.io/name: viewstamp}
  ports:
    - {name: mesh, port: 7100, targetPort: mesh}
    - {name: client, port: 7101, targetPort: client}
    - {name: admin, port: 7102, targetPort: admin}
---
apiVersion: v1
kind: Service
metadata:
  name: viewstamp # Clients connect here first, and then learn the host names of the pods.
spec:
  selector: {app.kubernetes.io/name: viewstamp}
  ports:
    - {name: client, port: 7101, targetPort: client}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: viewstamp
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: viewstamp}
  policyTypes: [Ingress]
  ingress:
    - ports: # Peers need the key, and clients a login.
        - {protocol: TCP, port: 7100}
        - {protocol: TCP, port: 7101}
    # The admin port has no login, and shows the names of streams, topics and consumers. Change the
    # two labels to those of your Prometheus. The kubelet's probes need no rule.
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
          podSelector:
            matchLabels: {app.kubernetes.io/name: prometheus}
      ports:
        - {protocol: TCP, port: 7102}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: viewstamp
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: viewstamp}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: viewstamp
spec:
  replicas: 3 # At most 7. Remove the members before you lower it.
  serviceName: viewstamp-pods
  podManagementPolicy: Parallel # After a full stop, no pod becomes ready without a quorum.
  updateStrategy:
    type: OnDelete # A rolling update would stop a pod while another is down. Use roll.sh.
  selector:
    matchLabels: {app.kubernetes.io/name: viewstamp}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi} # The write-ahead log alone may take 4.5 GiB.
  template:
    metadata:
      labels: {app.kubernetes.io/name: viewstamp}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # Their variables would begin with VIEWSTAMP_, as settings do.
      terminationGracePeriodSeconds: 30 # More than twice run.shutdown.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: viewstamp}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
        fsGroup: 65534
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      volumes:
        - name: secrets
          secret: {secretName: viewstamp, defaultMode: 0440}
      containers:
        - name: broker
          # Replace this with your build of the Containerfile, and pin it by digest.
          image: viewstamp:local
          command: [start-pod.sh]
          args:
            - --password-file=/etc/viewstamp/root.password
            - --tls-authority=/etc/viewstamp/authority.crt
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: DOMAIN, value: viewstamp-pods.$(NAMESPACE).svc}
            # For start-pod.sh and for `viewstamp member`.
            - {name: POD_CLIENT, value: "$(POD).$(DOMAIN):7101"}
            - {name: FOUNDER_MESH, value: "viewstamp-0.$(DOMAIN):7100"}
            - {name: FOUNDER_CLIENT, value: "viewstamp-0.$(DOMAIN):7101"}
            - name: VIEWSTAMP_ADDRESS
              value: $(FOUNDER_CLIENT),viewstamp-1.$(DOMAIN):7101,viewstamp-2.$(DOMAIN):7101
            # The server's configuration. docs/reference/config.md has further keys.
            - {name: VIEWSTAMP_DATA_DIR, value: /var/lib/viewstamp/data}
            - {name: VIEWSTAMP_CLUSTER_NAME, value: viewstamp}
            - {name: VIEWSTAMP_CLUSTER_KEY_FILE, value: /etc/viewstamp/cluster.key}
            - {name: VIEWSTAMP_CLUSTER_ADDRESS, value: "$(POD).$(DOMAIN):7100"}
            - name: VIEWSTAMP_CLUSTER_JOIN
              value: $(FOUNDER_MESH),viewstamp-1.$(DOMAIN):7100,viewstamp-2.$(DOMAIN):7100
            - {name: VIEWSTAMP_LISTEN_MESH, value: ":7100"}
            - {name: VIEWSTAMP_LISTEN_CLIENT, value: ":7101"}
            - {name: VIEWSTAMP_LISTEN_ADMIN, value: ":7102"}
            - {name: VIEWSTAMP_CLIENTS_TLS_CERTIFICATE, value: /etc/viewstamp/node.crt}
            - {name: VIEWSTAMP_CLIENTS_TLS_KEY, value: /etc/viewstamp/node.key}
            - {name: VIEWSTAMP_USERS_ROOT_PASSWORD_FILE, value: /etc/viewstamp/root.password}
          ports:
            - {name: mesh, containerPort: 7100}
            - {name: client, containerPort: 7101}
            - {name: admin, containerPort: 7102}
          volumeMounts:
            - {name: data, mountPath: /var/lib/viewstamp}
            - {name: secrets, mountPath: /etc/viewstamp, readOnly: true}
          # The admin port is closed while a pod waits to join or recovers its log. Allow an hour.
          startupProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {path: /livez, port: admin}
            timeoutSeconds: 5
            failureThreshold: 6
          # A ready pod holds all data, so an update or an eviction may stop the next one.
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 1Gi} # Keep it well above run.memory.
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
