# Alert rules of Vigo Spanner for Prometheus. The manual: /usr/share/doc/vigosrv/docs/operating/server.md
#
# Most rules repeat a check of `vigocli doctor`, so their thresholds are set in server.yaml. They take the servers with
# one job label for one spanner. What all of its bolts know fires once, without an instance.
groups:
  - name: vigo
    rules:
      # Prometheus cannot know that a server is drained. While another one answers, that one says whether it is missed.
      - alert: VigoServerDown
        expr: up == 0 and on (job) (up{job=~"vigo.*"} or vigo_build_info) and on (job) up == 1
        for: 1m
        labels: { severity: warning }
        annotations: &server-down
          summary: "{{ $labels.instance }} does not answer Prometheus."
          description: "Run vigocli doctor there. If it is well, the targets page of Prometheus says why, such as a token that has ended."

      - alert: VigoServerDown
        expr: up == 0 and on (job) (up{job=~"vigo.*"} or vigo_build_info) unless on (job) up == 1
        for: 1m
        labels: { severity: critical }
        annotations: *server-down

      - alert: VigoNotScraped
        expr: absent(vigo_build_info)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus has metrics of no Vigo server."
          description: "Look at its targets page. Until this ends, no check of Vigo fires an alert."

      # The check of a peer fails in spite of a link if the peer's disk takes no writes. A link has a round trip.
      - alert: VigoPeerDiskFailed
        expr: >-
          max by (job, check) (vigo_check_result{check=~"peer .+"} == 2
          and on (job, instance, check) label_replace(vigo_link_round_trip_seconds, "check", "peer $1", "bolt", "(.+)"))
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Other bolts report that {{ $labels.check }} takes no writes."
          description: "vigocli doctor on that bolt."

      # Ten minutes let a host reboot. No check fails for a bolt that is drained or declared dead, and has no machine.
      - alert: VigoBoltDead
        expr: >-
          max by (job, check) (vigo_check_result{check=~"peer .+|primary .+|standby .+|isolation"}) == 2
          unless on (job, check) ALERTS{alertname="VigoPeerDiskFailed", alertstate="firing"}
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ if eq $labels.check "isolation" }}A bolt of {{ $labels.job }} has heard no other
            {{- else }}The {{ $labels.check }} has been out of reach{{ end }} for ten minutes.
          description: >-
            {{ $name := reReplaceAll "^\\S+ ?" "" $labels.check -}}
            {{ if eq $labels.check "isolation" }}vigocli doctor says which bolts are silent, and what helps.
            {{- else if match "^primary " $labels.check }}Start it. If it stays down, run vigocli server promote {{ $name }} on its standby.
            {{- else if match "^standby " $labels.check }}Start it. If it is lost, run vigocli peer remove {{ $name }}.
            {{- else }}Start it. If it stays down, run vigocli spanner bolt drain {{ $name }} --dead, or vigocli server promote {{ $name }} if it has a standby.
            {{- end }}

      - alert: VigoMemberListsDiffer
        expr: count by (job) (count by (job, digest) (vigo_roster_digest)) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The bolts of {{ $labels.job }} have different member lists."
          description: "vigocli spanner status --verify. Servers of different spanners need different job labels."

      - alert: VigoStandbyBehind
        expr: vigo_check_result{check="copy"} == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The standby of {{ $labels.instance }} lacks writes, which a failover would lose."
          description: "vigocli peer status on both servers."

      # A bolt that reboots keeps its last counts, or the share would be that of the other bolts alone.
      - alert: VigoFleetFailing
        expr: >-
          sum by (job) (last_over_time(vigo_nodes{state=~"failed|degraded"}[15m]))
          / sum by (job) (last_over_time(vigo_nodes{state="all"}[15m])) > 0.1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the machines of {{ $labels.job }} cannot apply the policy."
          description: "vigocli runs failures; if a publish caused it, vigocli config rollback."

      - alert: VigoMachinesFailing
        expr: max by (job, check) (vigo_check_result{check="convergence"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Machines of {{ $labels.job }} cannot apply the policy, are changed back in every run, or have lacked it for a day."
          description: "vigocli doctor"

      - alert: VigoMachinesOffline
        expr: max by (job, check) (vigo_check_result{check="fleet"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Too many machines of {{ $labels.job }} are offline."
          description: "vigocli envoys list --reachability offline. The threshold is checks.offline_share in server.yaml."

      - alert: VigoMachinesWithoutPolicy
        expr: max by (job, check) (vigo_check_result{check="policy coverage"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Machines of {{ $labels.job }} get no policy."
          description: "vigocli envoys list --no-policy"

      - alert: VigoRolloutHalted
        expr: >-
          max by (job, check)
          (vigo_check_result{check="rollout"} unless on (job, instance) vigo_rollout_halted_for_silence == 1) == 2
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ with printf "max(vigo_rollout_version{job=%q} and vigo_rollout_halted == 1)" $labels.job | query -}}
            The rollout of version {{ first . | value | printf "%.0f" }}{{ else }}A rollout{{ end }}
            in {{ $labels.job }} is halted.
          link: &rollout-page >-
            {{ with printf "vigo_pages_info{job=%q} * ignoring (url) group_left () (vigo_rollout_version and vigo_rollout_halted == 1)" $labels.job | query -}}
            {{ with sortByLabel "url" . | first }}{{ label "url" . }}/policy?version={{ value . | printf "%.0f" }}{{ end }}{{ end }}
          description: "vigocli rollout status names the cause; vigocli rollout abort goes back."

      # A canary that reboots halts the rollout until it is back and has completed its bake.
      - alert: VigoRolloutSilent
        expr: >-
          max by (job, check)
          (vigo_check_result{check="rollout"} and on (job, instance) vigo_rollout_halted_for_silence == 1) == 2
        for: 30m
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ with printf "max(vigo_rollout_version{job=%q} and vigo_rollout_halted == 1)" $labels.job | query -}}
            The rollout of version {{ first . | value | printf "%.0f" }}{{ else }}A rollout{{ end }}
            in {{ $labels.job }} is halted because machines fell silent.
          link: *rollout-page
          description: "vigocli rollout status names them; vigocli rollout abort goes back."

      - alert: VigoRolloutHeld
        expr: max by (job, check) (vigo_check_result{check="rollout"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A rollout in {{ $labels.job }} waits for a bolt or a canary."
          description: "vigocli rollout status"

      - alert: VigoDiskHung
        expr: vigo_check_result{check="disk"} == 2 and on (job, instance) vigo_disk_trouble{trouble="hung"} == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Writes of {{ $labels.instance }} wait for its disk."
          description: "dmesg | tail; iostat -x 1. If it does not recover, kill -KILL vigosrv and let another server take over."

      - alert: VigoDiskFilling
        expr: vigo_check_result{check="disk space"} == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} is filling up."
          description: "vigocli doctor there says how much is left."

      - alert: VigoDiskFilling
        expr: vigo_check_result{check="disk space"} == 2
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full."
          description: "vigocli doctor there says how much is left."

      - alert: VigoPeerDiskTrouble
        expr: max by (job, check) (vigo_check_result{check=~"disk of .+"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Other bolts report trouble with the {{ $labels.check }}."
          description: "vigocli doctor on that bolt."

      # A server recovers by itself, so its check may be ok again before anybody looks.
      - alert: VigoWritesFailed
        expr: increase(vigo_store_failures_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} has refused writes in the last 15 minutes."
          description: "vigocli events; dmesg | tail."

      - alert: VigoDatabaseDamaged
        expr: vigo_check_result{check=~"database|acknowledged writes"} == 2
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The database of {{ $labels.instance }} is damaged, or has lost writes."
          description: "Keep its earlier backups. vigocli doctor there names the ways back."

      - alert: VigoNoBackup
        expr: vigo_check_result{check="backup"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no recent backup, or its last one failed."
          description: "vigocli doctor there; journalctl -u vigosrv-backup."

      - alert: VigoCertificateEnding
        expr: vigo_check_result{check=~"certificate|CA certificate"} == 1 and on (job, instance) vigo_certificate_expires_seconds - time() < 30 * 86400
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.check }} of {{ $labels.instance }} ends within 30 days."
          description: "vigocli doctor there says how to renew it."

      - alert: VigoTokenEnding
        expr: vigo_check_result{check=~"access tokens|enrollment tokens"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "One of the {{ $labels.check }} of {{ $labels.instance }} expires soon, or has ended while in use."
          description: "vigocli doctor there names it."

      # These two cover every check for which no rule above is pending or firing. They have to stay last in the group.
      - alert: VigoCheckFailed
        expr: >-
          vigo_check_result == 2
          unless on (job, instance, check) ALERTS{alertname=~"Vigo.+", alertname!~"VigoCheck.+"}
          unless on (job, check) ALERTS{alertname=~"Vigo.+", alertname!~"VigoCheck.+", instance=""}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The check {{ $labels.check }} fails at {{ $labels.instance }}."
          description: "vigocli doctor there gives the cause and the next step."

      - alert: VigoCheckWarns
        expr: >-
          vigo_check_result == 1
          unless on (job, instance, check) ALERTS{alertname=~"Vigo.+", alertname!~"VigoCheck.+"}
          unless on (job, check) ALERTS{alertname=~"Vigo.+", alertname!~"VigoCheck.+", instance=""}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The check {{ $labels.check }} warns at {{ $labels.instance }}."
          description: "vigocli doctor there gives the cause and the next step."
