# What the alert rules make of given series, for `promtool test rules`. A series has one value a minute.
rule_files: [../../src/packaging/monitoring/alerts.yml]
tests:
  - name: a healthy fleet with 2% of its machines off, beside a target of another job that is down
    interval: 1m
    input_series:
      - { series: 'up{job="vigo",instance="a"}', values: 1x20 }
      - { series: 'up{job="printers",instance="p"}', values: 0x20 }
      - { series: 'vigo_build_info{job="vigo",instance="a"}', values: 1x20 }
      - { series: 'vigo_nodes{job="vigo",instance="a",state="all"}', values: 100x20 }
      - { series: 'vigo_nodes{job="vigo",instance="a",state="offline"}', values: 2x20 }
      - { series: 'vigo_nodes{job="vigo",instance="a",state="failed"}', values: 0x20 }
      - { series: 'vigo_check_result{job="vigo",instance="a",check="fleet"}', values: 0x20 }
      - { series: 'vigo_check_result{job="vigo",instance="a",check="backup"}', values: 0x20 }
      - { series: 'vigo_store_failures_total{job="vigo",instance="a"}', values: 3x20 }
      - { series: 'vigo_roster_digest{job="vigo",instance="a",digest="1"}', values: 1x20 }
      - { series: 'vigo_roster_digest{job="vigo",instance="b",digest="1"}', values: 1x20 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 20m, exp_samples: [] }

  - name: each trouble fires its own alert once, and no other
    interval: 1m
    input_series:
      - { series: 'up{job="bolts",instance="a"}', values: 1x20 }
      - { series: 'up{job="bolts",instance="c"}', values: 0x20 }
      - { series: 'vigo_build_info{job="bolts",instance="a"}', values: 1x20 }
      - { series: 'vigo_nodes{job="bolts",instance="a",state="all"}', values: 100x20 }
      - { series: 'vigo_nodes{job="bolts",instance="a",state="degraded"}', values: 11x20 }
      - { series: 'vigo_roster_digest{job="bolts",instance="a",digest="1"}', values: 1x20 }
      - { series: 'vigo_roster_digest{job="bolts",instance="b",digest="2"}', values: 1x20 }
      - { series: 'vigo_store_failures_total{job="bolts",instance="a"}', values: 0+1x20 }
      - { series: 'vigo_disk_trouble{job="bolts",instance="a",trouble="hung"}', values: 1x20 }
      - { series: 'vigo_certificate_expires_seconds{job="bolts",instance="a",certificate="ca"}', values: 86400x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="peer c"}', values: 2x20 }
      - { series: 'vigo_check_result{job="bolts",instance="b",check="peer c"}', values: 2x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="fleet"}', values: 1x20 }
      - { series: 'vigo_check_result{job="bolts",instance="b",check="fleet"}', values: 1x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="convergence"}', values: 1x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="policy coverage"}', values: 1x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="copy"}', values: 1x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="disk"}', values: 2x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="disk space"}', values: 1x9 2x10 }
      - { series: 'vigo_check_result{job="bolts",instance="b",check="disk of a"}', values: 2x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="database"}', values: 2x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="backup"}', values: 1x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="CA certificate"}', values: 1x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="access tokens"}', values: 1x20 }
      - { series: 'vigo_check_result{job="bolts",instance="a",check="rollout"}', values: 2x20 }
      - { series: 'vigo_check_result{job="bolts",instance="b",check="rollout"}', values: 2x20 }
      - { series: 'vigo_check_result{job="others",instance="d",check="rollout"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="VigoServerDown"}', value: 1 }
          - { labels: '{alertname="VigoBoltDead"}', value: 1 }
          - { labels: '{alertname="VigoMemberListsDiffer"}', value: 1 }
          - { labels: '{alertname="VigoStandbyBehind"}', value: 1 }
          - { labels: '{alertname="VigoFleetFailing"}', value: 1 }
          - { labels: '{alertname="VigoMachinesFailing"}', value: 1 }
          - { labels: '{alertname="VigoMachinesOffline"}', value: 1 }
          - { labels: '{alertname="VigoMachinesWithoutPolicy"}', value: 1 }
          - { labels: '{alertname="VigoDiskHung"}', value: 1 }
          - { labels: '{alertname="VigoDiskFilling"}', value: 1 }
          - { labels: '{alertname="VigoPeerDiskTrouble"}', value: 1 }
          - { labels: '{alertname="VigoWritesFailed"}', value: 1 }
          - { labels: '{alertname="VigoDatabaseDamaged"}', value: 1 }
          - { labels: '{alertname="VigoNoBackup"}', value: 1 }
          - { labels: '{alertname="VigoCertificateEnding"}', value: 1 }
          - { labels: '{alertname="VigoTokenEnding"}', value: 1 }
          - { labels: '{alertname="VigoRolloutHalted"}', value: 1 }
          - { labels: '{alertname="VigoRolloutHeld"}', value: 1 }
      - expr: count by (severity) (ALERTS{alertname="VigoDiskFilling",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{severity="warning"}', value: 1 }]

  - name: a check without a rule of its own fires too, also beside another server's alert of that check
    interval: 1m
    input_series:
      - { series: 'vigo_build_info{job="vigo",instance="a"}', values: 1x10 }
      - { series: 'vigo_disk_trouble{job="vigo",instance="a",trouble="hung"}', values: 1x10 }
      - { series: 'vigo_check_result{job="vigo",instance="a",check="disk"}', values: 2x10 }
      - { series: 'vigo_check_result{job="vigo",instance="b",check="disk"}', values: 2x10 }
      - { series: 'vigo_check_result{job="vigo",instance="b",check="licence"}', values: 1x10 }
    promql_expr_test:
      - expr: count by (alertname, instance, check) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="VigoDiskHung",instance="a",check="disk"}', value: 1 }
          - { labels: '{alertname="VigoCheckFailed",instance="b",check="disk"}', value: 1 }
          - { labels: '{alertname="VigoCheckWarns",instance="b",check="licence"}', value: 1 }

  - name: a halt for silence fires only if it lasts, or if a failure joins it
    interval: 1m
    input_series:
      - { series: 'vigo_build_info{job="dead",instance="a"}', values: 1x40 }
      - { series: 'vigo_check_result{job="dead",instance="a",check="rollout"}', values: 2x40 }
      - { series: 'vigo_rollout_halted_for_silence{job="dead",instance="a"}', values: 1x40 }
      - { series: 'vigo_check_result{job="reboot",instance="b",check="rollout"}', values: 2x20 0x19 }
      - { series: 'vigo_rollout_halted_for_silence{job="reboot",instance="b"}', values: 1x20 0x19 }
      - { series: 'vigo_check_result{job="revert",instance="c",check="rollout"}', values: 2x40 }
      - { series: 'vigo_rollout_halted_for_silence{job="revert",instance="c"}', values: 1x10 0x29 }
    promql_expr_test:
      - expr: count by (alertname, job) (count_over_time(ALERTS{alertstate="firing"}[40m]))
        eval_time: 40m
        exp_samples:
          - { labels: '{alertname="VigoRolloutSilent",job="dead"}', value: 1 }
          - { labels: '{alertname="VigoRolloutHalted",job="revert"}', value: 1 }

  - name: a halt names its version once for all bolts, and links to a bolt that knows of it and has pages
    interval: 1m
    input_series:
      - { series: 'vigo_check_result{job="vigo",instance="a",check="rollout"}', values: 0x40 }
      - { series: 'vigo_rollout_version{job="vigo",instance="a"}', values: 46x40 }
      - { series: 'vigo_rollout_halted{job="vigo",instance="a"}', values: 0x40 }
      - { series: 'vigo_pages_info{job="vigo",instance="a",url="https://a:8443"}', values: 1x40 }
      - { series: 'vigo_check_result{job="vigo",instance="b",check="rollout"}', values: 2x40 }
      - { series: 'vigo_rollout_version{job="vigo",instance="b"}', values: 47x40 }
      - { series: 'vigo_rollout_halted{job="vigo",instance="b"}', values: 1x40 }
      - { series: 'vigo_pages_info{job="vigo",instance="b",url="https://b:8443"}', values: 1x40 }
      - { series: 'vigo_check_result{job="vigo",instance="c",check="rollout"}', values: 2x40 }
      - { series: 'vigo_rollout_version{job="vigo",instance="c"}', values: 47x40 }
      - { series: 'vigo_rollout_halted{job="vigo",instance="c"}', values: 1x40 }
      - { series: 'vigo_pages_info{job="vigo",instance="c",url="https://c:8443"}', values: 1x40 }
      - { series: 'vigo_check_result{job="no-pages",instance="d",check="rollout"}', values: 2x40 }
      - { series: 'vigo_rollout_version{job="no-pages",instance="d"}', values: 9x40 }
      - { series: 'vigo_rollout_halted{job="no-pages",instance="d"}', values: 1x40 }
      - { series: 'vigo_check_result{job="silent",instance="e",check="rollout"}', values: 2x40 }
      - { series: 'vigo_rollout_version{job="silent",instance="e"}', values: 3x40 }
      - { series: 'vigo_rollout_halted{job="silent",instance="e"}', values: 1x40 }
      - { series: 'vigo_pages_info{job="silent",instance="e",url="https://e:8443"}', values: 1x40 }
      - { series: 'vigo_rollout_halted_for_silence{job="silent",instance="e"}', values: 1x40 }
    alert_rule_test:
      - alertname: VigoRolloutHalted
        eval_time: 1m
        exp_alerts:
          - exp_labels: { job: vigo, check: rollout, severity: critical }
            exp_annotations:
              summary: The rollout of version 47 in vigo is halted.
              link: https://b:8443/policy?version=47
              description: &advice vigocli rollout status names the cause; vigocli rollout abort goes back.
          - exp_labels: { job: no-pages, check: rollout, severity: critical }
            exp_annotations:
              summary: The rollout of version 9 in no-pages is halted.
              link: ""
              description: *advice
      - alertname: VigoRolloutSilent
        eval_time: 35m
        exp_alerts:
          - exp_labels: { job: silent, check: rollout, severity: critical }
            exp_annotations:
              summary: The rollout of version 3 in silent is halted because machines fell silent.
              link: https://e:8443/policy?version=3
              description: vigocli rollout status names them; vigocli rollout abort goes back.

  - name: the only server is down
    interval: 1m
    input_series:
      - { series: 'up{job="vigo",instance="a"}', values: 0x10 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 1m
        exp_samples: [{ labels: '{alertname="VigoServerDown"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="VigoServerDown"}', value: 1 }
          - { labels: '{alertname="VigoNotScraped"}', value: 1 }

  - name: a server of two, a primary and a standby page only after ten minutes, with the command that helps
    interval: 1m
    input_series:
      - { series: 'up{job="vigo-two",instance="a"}', values: 1x20 }
      - { series: 'up{job="vigo-two",instance="b"}', values: 1 0x19 }
      - { series: 'vigo_build_info{job="vigo-two",instance="a"}', values: 1x20 }
      - { series: 'vigo_check_result{job="vigo-two",instance="a",check="peer b"}', values: _ 2x19 }
      - { series: 'vigo_check_result{job="vigo-two",instance="a",check="isolation"}', values: _ 2x19 }
      - { series: 'vigo_link_round_trip_seconds{job="vigo-two",instance="a",bolt="b"}', values: 0.001 stale }
      - { series: 'vigo_nodes{job="vigo-two",instance="a",state="all"}', values: 100x20 }
      - { series: 'vigo_nodes{job="vigo-two",instance="a",state="failed"}', values: 12x20 }
      - { series: 'vigo_nodes{job="vigo-two",instance="b",state="all"}', values: 100 stale }
      - { series: 'up{job="vigo-p",instance="alpha"}', values: 1 0x19 }
      - { series: 'up{job="vigo-p",instance="beta"}', values: 1x20 }
      - { series: 'vigo_check_result{job="vigo-p",instance="beta",check="primary alpha"}', values: 0 2x19 }
      - { series: 'up{job="vigo-s",instance="alpha"}', values: 1x20 }
      - { series: 'up{job="vigo-s",instance="beta"}', values: 1 0x19 }
      - { series: 'vigo_check_result{job="vigo-s",instance="alpha",check="standby beta"}', values: 0 2x19 }
      - { series: 'vigo_check_result{job="vigo-s",instance="alpha",check="copy"}', values: 0 1x19 }
    promql_expr_test:
      - {
          expr: 'count_over_time(ALERTS{alertstate="firing",severity="critical"}[11m])',
          eval_time: 10m,
          exp_samples: [],
        }
      - expr: count by (alertname) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 11m
        exp_samples: [{ labels: '{alertname="VigoBoltDead"}', value: 4 }]
    alert_rule_test:
      - alertname: VigoBoltDead
        eval_time: 11m
        exp_alerts:
          - exp_labels: { job: vigo-two, check: peer b, severity: critical }
            exp_annotations:
              summary: The peer b has been out of reach for ten minutes.
              description: >-
                Start it. If it stays down, run vigocli spanner bolt drain b --dead, or vigocli server promote b if it has a
                standby.
          - exp_labels: { job: vigo-two, check: isolation, severity: critical }
            exp_annotations:
              summary: A bolt of vigo-two has heard no other for ten minutes.
              description: vigocli doctor says which bolts are silent, and what helps.
          - exp_labels: { job: vigo-p, check: primary alpha, severity: critical }
            exp_annotations:
              summary: The primary alpha has been out of reach for ten minutes.
              description: Start it. If it stays down, run vigocli server promote alpha on its standby.
          - exp_labels: { job: vigo-s, check: standby beta, severity: critical }
            exp_annotations:
              summary: The standby beta has been out of reach for ten minutes.
              description: Start it. If it is lost, run vigocli peer remove beta.

  - name: a vacant bolt that is off for hours only warns
    interval: 1m
    input_series:
      - { series: 'up{job="vigo",instance="a"}', values: 1x180 }
      - { series: 'up{job="vigo",instance="b"}', values: 1 0x179 }
      - { series: 'vigo_build_info{job="vigo",instance="a"}', values: 1x180 }
      - { series: 'vigo_check_result{job="vigo",instance="a",check="drain of b"}', values: 0x59 1x120 }
    promql_expr_test:
      - expr: count by (alertname, severity) (count_over_time(ALERTS[3h]) and on (alertstate) ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples:
          - { labels: '{alertname="VigoServerDown",severity="warning"}', value: 1 }
          - { labels: '{alertname="VigoCheckWarns",severity="warning"}', value: 1 }

  - name: a failed disk of a peer, waiting writes and a spanner that takes no machines page at once, and once
    interval: 1m
    input_series:
      - { series: 'vigo_build_info{job="vigo",instance="a"}', values: 1x20 }
      - { series: 'vigo_check_result{job="vigo",instance="a",check="peer b"}', values: 2x20 }
      - { series: 'vigo_link_round_trip_seconds{job="vigo",instance="a",bolt="b"}', values: 0x20 }
      - { series: 'vigo_check_result{job="vigo",instance="a",check="copy"}', values: 2x20 }
      - { series: 'vigo_check_result{job="vigo",instance="a",check="service"}', values: 2x20 }
    promql_expr_test:
      - expr: &critical count by (alertname, check) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 1m
        exp_samples: &at-once
          - { labels: '{alertname="VigoPeerDiskFailed",check="peer b"}', value: 1 }
          - { labels: '{alertname="VigoCheckFailed",check="copy"}', value: 1 }
          - { labels: '{alertname="VigoCheckFailed",check="service"}', value: 1 }
      - { expr: *critical, eval_time: 20m, exp_samples: *at-once }
