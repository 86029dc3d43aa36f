name: a restore loses the halt of a standalone server
about: The server halts the rollout again, once. After the repairs of the manual it finishes, and all checks are ok.
rules: [BK-103]
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
settle: 30s
steps:
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 50s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, rest], bake: 30s}}
  - {at: 55s, do: backup, bolt: b1, as: night}
  - {at: 60s, do: rollout-halt, on: b1}
  - {at: 70s, do: restore, bolt: b1, backup: night}
  - {at: 3m, do: repair}
  - {at: 3m5s, fault: restart, bolt: b1}
  - {at: 6m, id: doctor, do: doctor, on: b1}
expect:
  - {at: 179s, expect: {on: b1, rollout: halted}}
  - {finally: {on: b1, rollout: finished}}
  - {finally: {answer: doctor, is: [ok]}}
