# Name the image of a release as your registry has it, and make the claim vigosim-results with ReadWriteMany.
# Afterwards, where that volume is mounted: vigosim merge /results
# For a sweep, give PLAY a value such as this one, in which the file is shipped or lies on the volume:
#   sweep scenarios/sweeps/spread.yaml --set loss=0%,5%,20%,40% --set bolts=3,5,12,30
# Also lower SEEDS, since a sweep has at most 100,000 runs, and merge the sweep's own folder below /results/sweeps.
apiVersion: batch/v1
kind: Job
metadata: { name: vigosim-campaign }
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  backoffLimitPerIndex: 5
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget, status: "True" }]
      # Another try would find the same.
      - action: FailIndex
        onExitCodes: { operator: In, values: [1, 2] }
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsUser: 1530
        runAsNonRoot: true
        fsGroup: 1530
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: vigosim
          image: vigosrv
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          workingDir: /results
          env: [{ name: PLAY, value: campaign }, { name: SEEDS, value: 1..200000 }]
          command:
            - sh
            - -c
            - set -f; exec vigosim $PLAY --seeds "$SEEDS" --shard "$((JOB_COMPLETION_INDEX + 1))/4" --jobs 2
          resources:
            requests: { cpu: "2", memory: 2Gi }
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: vigosim-results }
