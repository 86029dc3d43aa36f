name: a machine is restored on its way
about: >-
  An adopter that is being drained hands on a machine, which is then restored to before its adoption and goes back to b3.
  That bolt learns of the hand-over from the target, and sends the machine there.
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 8s}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b3], by: b1}
  - {at: 20s, do: enroll, on: b3, hostname: web1.b3.example.com}
  - {at: 40s, fault: agent-keep-image, envoys: "*", as: early}
  - {at: 41s, fault: power-cut, bolt: b3, until: 2m30s}
  - {at: 1m20s, do: takeover, on: b1, bolt: b3}
  - {at: 2m, do: admit, bolts: [b2], by: b1}
  - {at: 2m10s, fault: agent-crash, envoys: "*"}
  - {at: 2m15s, do: drain, on: b1, bolt: b1}
  - {at: 2m40s, do: return, on: b2, bolt: b3}
  - {at: 2m45s, fault: agent-old-image, envoys: "*", copy: early}
  - {at: 3m54s, do: repair, activate: false}
expect:
  - {at: 5m, expect: {envoy: web1.b3.example.com, served_by: b2}}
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
