# A patch for the time of a restore: see docs/server/backup.md. The pods keep their volumes and settings, but run no
# node. The node's flags, which follow the word "server" in the arguments, are written to /tmp/flags.
spec:
  template:
    spec:
      containers:
        - name: mandate
          command:
            - sh
            - -c
            - printf '%s\0' "$@" >/tmp/flags; trap 'kill $!; exit 0' TERM; sleep infinity & wait
          startupProbe: null
          livenessProbe: null
          readinessProbe:
            httpGet: null
            exec: {command: [test, -e, /tmp/flags]}
