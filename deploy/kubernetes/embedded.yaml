# Runs three replicas of a .NET program that elect their leader among themselves, with
# `UseEmbedded(builder.Configuration.GetSection("Embedded"))`. They need no server, and no right in Kubernetes.
#
#     kubectl create secret generic report-members -n NAMESPACE --from-literal=secret="$(openssl rand -base64 32)"
#     kubectl apply -n NAMESPACE -f embedded.yaml
#
# To grow, add the new pods to the Peers below and raise `replicas`, in one deployment. To shrink, first deploy the shorter
# Peers alone. Lower `replicas` when the health check lists the other pods as learners.
#
# The Service gives each member a name of its own, such as report-0.report-members.
apiVersion: v1
kind: Service
metadata:
  name: report-members
  labels: { app: report }
spec:
  clusterIP: None
  selector: { app: report }
  # Members must find each other before they are ready, because a program may need its cluster to start.
  publishNotReadyAddresses: true
  ports:
    - { name: peer, port: 7001 }
---
# Keeps a majority of the members running while nodes are drained.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: report
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: report }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: report
  labels: { app: report }
spec:
  serviceName: report-members
  # Do not change this number alone: the Peers below decide who is a member.
  replicas: 3
  # All pods start at once, because a new cluster begins only when all its members run.
  podManagementPolicy: Parallel
  # A member needs a moment to catch up after its port has opened. Only then may a deployment stop the next one.
  minReadySeconds: 10
  selector:
    matchLabels: { app: report }
  template:
    metadata:
      labels: { app: report }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Keep this above the host's shutdown timeout. A member hands over its role, and stays while other replicas finish their runs.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: report }
      containers:
        - name: report
          # Debian's `sh` drops variables whose names have a dash. If the image starts the program with a shell, put all members
          # into one variable: `Embedded__Peers` with `report-0=report-0.report-members:7001,report-1=...`.
          image: report:latest
          imagePullPolicy: IfNotPresent
          env:
            - name: Embedded__Name
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: Embedded__DataDirectory, value: /data/member }
            - { name: Embedded__Peers__report-0, value: "report-0.report-members:7001" }
            - { name: Embedded__Peers__report-1, value: "report-1.report-members:7001" }
            - { name: Embedded__Peers__report-2, value: "report-2.report-members:7001" }
            - name: Embedded__Secret
              valueFrom: { secretKeyRef: { name: report-members, key: secret } }
            # To replace the secret, move its value to the key `previous`, and restart the pods. Then remove that key, and restart again.
            - name: Embedded__PreviousSecret
              valueFrom: { secretKeyRef: { name: report-members, key: previous, optional: true } }
          ports:
            - { name: peer, containerPort: 7001 }
          # If the program has a health endpoint, probe that instead.
          readinessProbe:
            tcpSocket: { port: peer }
            periodSeconds: 5
          resources:
            requests: { cpu: 100m, memory: 128Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
