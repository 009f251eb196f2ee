# Lets the replicas of worker.yaml reach each other's beacons, for `--fast-takeover-endpoint 0.0.0.0:7400`.
#
#     kubectl apply -f worker-beacons.yaml
#
# A pod that a policy selects accepts only what some policy allows, so its other ports need their own rules. If a policy
# restricts the pods' egress, allow this port there too.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: report-beacons
  namespace: reports
spec:
  podSelector:
    matchLabels: { app: report }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: report }
      ports:
        - { protocol: TCP, port: 7400 }
