apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - settings.yaml
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml
  - network-policy.yaml
images:
  # Where you have pushed the image of ../Dockerfile.
  - name: mandate
    newName: registry.example/mandate
    newTag: 0.1.0
