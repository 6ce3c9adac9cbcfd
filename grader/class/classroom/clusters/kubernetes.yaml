# Grades a class as an Indexed Job, in which each pod grades its part of the submissions, and merges the parts in a second Job:
#
#   kubectl apply -f kubernetes.yaml
#   kubectl wait --for=condition=complete --timeout=2h job/splitbrain
#   kubectl patch job/splitbrain-merge -p '{"spec": {"suspend": false}}'
#
# Build the image from the Dockerfile beside this file. The claim `class` holds the download hw1.zip and takes the
# results; all pods must be able to write to it (ReadWriteMany). It needs Kubernetes 1.30, and nodes with Linux 5.13 and
# Landlock. Change the image, the exercise and the download in both Jobs.
apiVersion: batch/v1
kind: Job
metadata:
  name: splitbrain
spec:
  completionMode: Indexed
  # As many as in the command below.
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 2
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
      containers:
        - name: grade
          image: registry.example.org/splitbrain:0.8.0
          workingDir: /class
          command: [sh, -c]
          # Exit code 1 says that some submissions need a decision, which the merge shows.
          args:
            - >-
              splitbrain grade vector-clock --class hw1.zip --shard $((JOB_COMPLETION_INDEX + 1))/8
              --gradebook part-$JOB_COMPLETION_INDEX.db || [ $? = 1 ]
          resources:
            # The grader starts one compiler for each processor of the limit; without one, for each of the node.
            limits: { cpu: "2", memory: 4Gi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            # The sandbox profile `full` creates namespaces and mounts, which the runtime's profiles refuse. Ubuntu
            # 24.04 nodes also need `sysctl -w kernel.apparmor_restrict_unprivileged_userns=0`.
            # If the cluster forbids Unconfined, write RuntimeDefault for seccomp and remove the line for AppArmor.
            # Submissions then run in `contained`, and exercises whose tests open sockets are refused.
            seccompProfile: { type: Unconfined }
            appArmorProfile: { type: Unconfined }
          volumeMounts:
            - { name: class, mountPath: /class }
      volumes:
        - name: class
          persistentVolumeClaim: { claimName: class }
---
# It runs no submission, and so needs no sandbox. It accepts only results of its own compiler, so it has the same image.
apiVersion: batch/v1
kind: Job
metadata:
  name: splitbrain-merge
spec:
  suspend: true
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
      containers:
        - name: merge
          image: registry.example.org/splitbrain:0.8.0
          workingDir: /class
          command: [sh, -c]
          args:
            - >-
              for part in part-*.db; do set -- "$@" --results-of "$part"; done;
              splitbrain grade vector-clock --class hw1.zip "$@" --csv grades.csv --html class.html || [ $? = 1 ]
          resources:
            limits: { cpu: "2", memory: 4Gi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
          volumeMounts:
            - { name: class, mountPath: /class }
      volumes:
        - name: class
          persistentVolumeClaim: { claimName: class }
