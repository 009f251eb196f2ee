# Permits the program of worker.yaml to list its jobs, as `TenantRetention` and `tenure schedule` without `--set` do.
#
#     kubectl apply -f worker.yaml -f worker-jobs.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: report-jobs
  namespace: reports
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: report-jobs
  namespace: reports
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: report-jobs
subjects:
  - kind: ServiceAccount
    name: report
    namespace: reports
