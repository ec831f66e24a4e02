# SPDX-License-Identifier: BSL-1.0
#
# Three nodes with one secret, which has to exist first. See docs/operating/containers.md.
apiVersion: v1
kind: Service
metadata:
  name: hearsay-peers
spec:
  clusterIP: None # headless: the name has the address of each pod
  publishNotReadyAddresses: true # a pod gets ready by reaching the others
  selector:
    app: hearsay
  ports:
    - name: gossip
      port: 7400
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: hearsay
spec:
  maxUnavailable: 1 # the other two are a majority
  selector:
    matchLabels:
      app: hearsay
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: hearsay
spec:
  serviceName: hearsay-peers
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: hearsay
  template:
    metadata:
      labels:
        app: hearsay
    spec:
      terminationGracePeriodSeconds: 60 # a node hands over its last updates before it ends
      securityContext:
        runAsNonRoot: true
        fsGroup: 7400
        fsGroupChangePolicy: OnRootMismatch # keeps the data private
      containers:
        - name: hearsay
          image: hearsay # replace it by the name in your registry
          imagePullPolicy: IfNotPresent
          env:
            - name: HEARSAY_SEED
              value: tcp://hearsay-peers:7400
            - name: HEARSAY_SECRET_FILE
              value: /run/secrets/hearsay/secret
          ports:
            - name: gossip
              containerPort: 7400
            - name: metrics
              containerPort: 9464
          readinessProbe:
            httpGet:
              path: /ready
              port: metrics
            periodSeconds: 2
          startupProbe: # the port opens when the data are loaded
            httpGet:
              path: /alive
              port: metrics
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe: # not /health: a restart does not empty a full disk
            httpGet:
              path: /alive
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            - name: secret
              mountPath: /run/secrets/hearsay
              readOnly: true
      volumes:
        - name: tmp
          emptyDir: {}
        - name: secret
          secret:
            secretName: hearsay
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
