# Runs several replicas of a program. One of them works, and the others wait. The election is a Lease in this Kubernetes
# cluster, so the program needs no other service.
#
#     kubectl apply -f worker.yaml
#
# Here the program is /app/report, and its image also has the command `tenure`. A .NET program with UseKubernetes()
# needs no such command: leave `command` out.
apiVersion: v1
kind: Namespace
metadata:
  name: reports
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: report
  namespace: reports
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: report-election
  namespace: reports
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    # An election has several Leases, and `resourceNames` has no wildcards. Keep those of other programs in another namespace.
    verbs: [get, watch, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: report-election
  namespace: reports
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: report-election
subjects:
  - kind: ServiceAccount
    name: report
    namespace: reports
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: report
  namespace: reports
  labels: { app: report }
spec:
  replicas: 2
  selector:
    matchLabels: { app: report }
  template:
    metadata:
      labels: { app: report }
    spec:
      serviceAccountName: report
      # The program gets SIGTERM, and another replica leads only after it has ended. Allow the time that it needs.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: report
          image: report:latest
          imagePullPolicy: IfNotPresent
          # If the program's writes are fenced, add `--fast-takeover-endpoint, "0.0.0.0:7400"`: see worker-beacons.yaml.
          command: [tenure, run, report, --backend, kubernetes, --, /app/report]
          env:
            # `tenure run` locks a file here while the program runs.
            - { name: XDG_STATE_HOME, value: /state }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: state, mountPath: /state }
      volumes:
        - name: state
          emptyDir: {}
