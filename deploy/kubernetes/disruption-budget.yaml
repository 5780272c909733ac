apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mandate
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: mandate
