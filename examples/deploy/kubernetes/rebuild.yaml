# Makes a new cluster from the volumes of viewstamp.yaml, some of which were restored from snapshots.
# No pod of the StatefulSet may run. docs/how-to/operate.md has the steps.
#
# The new cluster has one node, on the volume of pod 0. Each volume keeps its old directory.
apiVersion: batch/v1
kind: Job
metadata:
  name: viewstamp-rebuild
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false # Their variables would begin with VIEWSTAMP_, as settings do.
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        runAsGroup: 65534
        fsGroup: 65534
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      volumes: # List the claim of each pod, here and under volumeMounts.
        - {name: data-0, persistentVolumeClaim: {claimName: data-viewstamp-0}}
        - {name: data-1, persistentVolumeClaim: {claimName: data-viewstamp-1}}
        - {name: data-2, persistentVolumeClaim: {claimName: data-viewstamp-2}}
      containers:
        - name: rebuild
          image: viewstamp:local # Use the image of viewstamp.yaml.
          command:
            - sh
            - -euc
            - |
              for data in /volumes/*/data; do
                if [ -n "$(ls "$data" 2>/dev/null)" ]; then
                  viewstamp declare-copy "$data" >/dev/null
                  set -- "$@" --from "$data"
                fi
              done
              viewstamp rebuild "$@" --cluster viewstamp --yes /volumes/0/new
              suffix=$(date +%Y%m%dT%H%M%S)
              for data in /volumes/*/data; do
                mv "$data" "$data-before-$suffix"
              done
              mv /volumes/0/new /volumes/0/data
          volumeMounts:
            - {name: data-0, mountPath: /volumes/0}
            - {name: data-1, mountPath: /volumes/1}
            - {name: data-2, mountPath: /volumes/2}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
