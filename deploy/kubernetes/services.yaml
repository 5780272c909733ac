# For clients: the members that are ready.
apiVersion: v1
kind: Service
metadata:
  name: mandate
spec:
  selector:
    app.kubernetes.io/name: mandate
  ports:
    - name: client
      port: 2379
      targetPort: client
---
# A name for each member.
apiVersion: v1
kind: Service
metadata:
  name: mandate-members
spec:
  clusterIP: None
  # Members become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: mandate
  ports:
    - name: client
      port: 2379
      targetPort: client
    - name: peer
      port: 2380
      targetPort: peer
