# Permits the program of worker.yaml to run a job set or a group, with any number of tenants.
#
#     kubectl apply -f worker.yaml -f worker-jobs.yaml
#
# Each job has Leases of its own, and `resourceNames` has no wildcards. So this Role covers all Leases of the namespace:
# keep those of other programs in another one.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: report-jobs
  namespace: reports
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    # Only `TenantRetention` and a listing of all jobs need `list`.
    verbs: [get, list, watch, create, update]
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
