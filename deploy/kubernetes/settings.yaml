# Any flag of 'mandate server', as its variable. A node reads them when it starts.
apiVersion: v1
kind: ConfigMap
metadata:
  name: mandate
data:
  # Set this once the cluster runs: a member that has lost its volume then joins again by itself.
  #MANDATE_INITIAL_CLUSTER_STATE: existing
  # Defaults rank below all settings of the user.
  MANDATE_DEFAULT_AUTO_COMPACTION_RETENTION: 1h
  # A pod comes back with another address, and the JVM would remember the old one for 30 seconds.
  MANDATE_DEFAULT_JAVA_OPTS: -Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1
