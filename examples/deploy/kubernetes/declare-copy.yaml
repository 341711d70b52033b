# Declares that one volume of viewstamp.yaml was restored from a snapshot. Its pod must not run.
# docs/broker/kubernetes.md has the steps.
apiVersion: batch/v1
kind: Job
metadata:
  name: viewstamp-declare-copy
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
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: data-viewstamp-N} # Replace N with the pod's number.
      containers:
        - name: declare-copy
          image: viewstamp:local # Use the image of viewstamp.yaml.
          command: [viewstamp, declare-copy, /var/lib/viewstamp/data]
          volumeMounts:
            - {name: data, mountPath: /var/lib/viewstamp}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
