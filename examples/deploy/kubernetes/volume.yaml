# An idle pod with one volume of viewstamp.yaml, which gather.sh starts. The script replaces N with
# the number of the volume.
apiVersion: v1
kind: Pod
metadata:
  name: "viewstamp-volume-N"
  labels: {app.kubernetes.io/name: viewstamp-volume}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 65534
    runAsGroup: 65534
    fsGroup: 65534
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  volumes:
    - {name: data, persistentVolumeClaim: {claimName: data-viewstamp-N}}
  containers:
    - name: volume
      image: viewstamp:local # Use the image of viewstamp.yaml.
      command: [sleep, "604800"]
      workingDir: /volume
      volumeMounts:
        - {name: data, mountPath: /volume}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
