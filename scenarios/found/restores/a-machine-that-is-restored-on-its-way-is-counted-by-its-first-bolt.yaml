name: a machine that is restored on its way is counted by its first bolt
about: >-
  An adopter that is being drained hands on a machine, which is then restored to before its adoption and goes back to b3.
  Lists show it as moving, which is a known limitation, while b3 rightly counts it.
seed: 132
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 8s, costs: {connection: 480620us, checkin: 27906us, report: 27906us, enrollment: 1860us, adoption: 1860us, catalog: 27906us}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 20, hostname: "crowd{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 1m, do: enroll, on: b2, envoys: 4, hostname: "slow60000-{n}.b2.example.com"}
  - {at: 1m80ms, fault: power-cut, bolt: b3, until: 2m11s265ms}
  - {at: 1m881ms, fault: agent-restart, envoys: "*"}
  - {at: 1m3s, do: drain, on: b2, bolt: b2, rate: 1}
  - {at: 1m10s203ms, fault: partition, groups: [[b3], [b4]], until: 1m22s188ms}
  - {at: 1m52s88ms, fault: agent-keep-image, envoys: "*", as: agents-at-131552}
  - {at: 1m55s244ms, do: takeover, on: b1, bolt: b3}
  - {at: 2m3s30ms, fault: agent-restart, envoys: "*"}
  - {at: 2m11s552ms, fault: agent-old-image, envoys: "*", copy: agents-at-131552}
  - {at: 3m49s, do: return, on: b2, bolt: b3}
  - {at: 3m54s, do: repair, activate: false}
  - {at: 4m9s, do: repair, activate: false}
  - {at: 4m24s, do: repair, activate: false}
expect:
  - {at: 5m, expect: {on: b3, counts: {envoys: 1}}}
exercise:
  - repair
  - list
  - enroll
  - publish
  - push
  - drain
  - remove
  - list
  - doctor
