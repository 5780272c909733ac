# Without TLS or users a node serves everybody who reaches it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: mandate
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: mandate
  policyTypes: [Ingress]
  ingress:
    # Clients: the members, and the pods of this namespace that have this label.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: mandate
        - podSelector:
            matchLabels:
              mandate.io/client: "true"
      ports:
        - port: 2379
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: mandate
      ports:
        - port: 2380
