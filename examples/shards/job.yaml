# Runs one viewstamp command in eight shards. docs/shards.md shows how to merge them.
apiVersion: batch/v1
kind: Job
metadata:
  name: viewstamp
spec:
  completionMode: Indexed
  completions: 8 # Keep SHARDS below equal to this.
  parallelism: 8
  # A failed check would fail again, so no shard is retried and the others run to their end.
  backoffLimitPerIndex: 0
  podFailurePolicy:
    rules:
      - action: Ignore # Replace a pod that was evicted or preempted.
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
      containers:
        - name: shard
          # Replace this with an image that has sh and viewstamp, and pin it by digest.
          image: viewstamp:local
          workingDir: /tmp
          # Kubernetes counts from 0. The log must hold only the report, so errors go elsewhere.
          command:
            - sh
            - -c
            - >-
              exec viewstamp "$@" --json --shard "`expr $JOB_COMPLETION_INDEX + 1`/$SHARDS"
              2>/dev/termination-log
            - sh
          args: [sim, nodes, --seeds, 1..80]
          env:
            - name: SHARDS
              value: "8"
          resources:
            requests: {cpu: "2", memory: 2Gi}
            limits: {cpu: "2", memory: 2Gi}
