name: a removed machine is put back to a snapshot
about: >-
  A machine moves, is removed, and is put back to before both, as is the bolt that it had then. That bolt refuses it.
  Enrolled again with its key, it is served, also after its bolt has been put back to when it was out.
rules: [PL-19, PL-102, PL-104]
bolts: {count: 3, tier1: 2s, tier2: 20s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 25s, fault: agent-keep-image, envoys: web1.b2.example.com, as: early}
  - {at: 25s, fault: keep-image, bolt: b2, as: early}
  - {at: 30s, do: reassign, on: b1, envoy: web1.b2.example.com, from: b2, to: b3}
  - {at: 45s, do: take-out, on: b3, envoy: web1.b2.example.com}
  - {at: 60s, fault: old-image, bolt: b2, image: early}
  - {at: 60s, fault: agent-old-image, envoys: web1.b2.example.com, copy: early}
  - {at: 85s, fault: keep-image, bolt: b2, as: out}
  - {at: 90s, do: make-token, on: b1, as: anew, hostnames: web1.b2.example.com}
  - {at: 92s, do: enroll-again, enrollment_token: anew, envoys: web1.b2.example.com}
  - {at: 120s, fault: old-image, bolt: b2, image: out}
settle: 60s
expect:
  - {at: 84s, expect: {envoy: web1.b2.example.com, refused: [ENVOY_REMOVED]}}
  - {at: 84s, expect: {on: b2, serves: 1}}
  - finally: {envoy: web1.b2.example.com, served_by: b2}
