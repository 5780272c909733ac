apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mandate
spec:
  serviceName: mandate-members
  # As many as the initial cluster has. Scaling alone does not change the members: see docs/server/install.md.
  replicas: 3
  # The first member is not ready without the second. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: mandate
  template:
    metadata:
      labels:
        app.kubernetes.io/name: mandate
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: mandate
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: mandate
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # Otherwise each start would open the node's private files to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: mandate
          image: mandate
          # Defaults rank below all settings of the user. A list is replaced as a whole.
          args:
            - server
            - --default-name=$(POD)
            - --default-listen-client-urls=http://0.0.0.0:2379
            - --default-advertise-client-urls=http://$(POD).$(DOMAIN):2379
            # Probes have a port of their own, which answers when clients hold all connections.
            - --default-listen-metrics-urls=http://0.0.0.0:2381
            - --default-listen-peer-urls=http://0.0.0.0:2380
            - --default-initial-advertise-peer-urls=http://$(POD).$(DOMAIN):2380
            - --default-initial-cluster=mandate-0=http://mandate-0.$(DOMAIN):2380
            - --default-initial-cluster=mandate-1=http://mandate-1.$(DOMAIN):2380
            - --default-initial-cluster=mandate-2=http://mandate-2.$(DOMAIN):2380
          envFrom:
            - configMapRef:
                name: mandate
          env:
            - name: POD
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: DOMAIN
              value: mandate-members.$(NAMESPACE).svc
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: monitoring
              containerPort: 2381
          # Five minutes to read the data. /livez needs no majority: a restart would not bring one back.
          startupProbe:
            httpGet: {path: /livez, port: monitoring}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /livez, port: monitoring}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready: it has caught up with a majority. One election does not fail three probes.
          readinessProbe:
            httpGet: {path: /readyz, port: monitoring}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 3
          # An eighth of the memory is for data. No limit for the processor: a throttled leader misses heartbeats.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/mandate
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 512Mi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 8Gi
