name: a restored agent is sent to its adopter again
about: The adopter has another run under the number of the last one, so the agent reports that run again.

seed: 122004970
bolts: {count: 3, tier1: 5s, tier2: 30s, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 1m, fault: partition, groups: [[b1], [b2, b3]], until: 1m25s331ms}
  - {at: 1m1s549ms, do: drain, on: b1, bolt: b1, to: b2}
  - {at: 1m4s584ms, fault: disk-read-only, bolt: b1, until: 1m14s969ms}
  - {at: 1m11s707ms, fault: agent-keep-image, envoys: "*.b1.example.com", as: agents-at-98438}
  - {at: 1m17s992ms, do: make-token, on: b1, as: behind-78492, hostnames: "*", uses: 3, dry_run: first}
  - {at: 1m20s362ms, fault: crash, bolt: b1, until: 1m42s476ms}
  - {at: 1m23s893ms, do: promote, on: b2}
  - {at: 1m29s881ms, do: publish, on: b2, says: fix after 1m23s893ms}
  - {at: 1m38s438ms, fault: agent-old-image, envoys: "*.b1.example.com", copy: agents-at-98438}
  - {at: 1m54s358ms, do: return, on: b2, bolt: b1}
  - {at: 1m56s358ms, do: rebalance, on: b2}
  - {at: 2m14s358ms, do: enroll-with, enrollment_token: behind-78492, hostname: late78492.b1.example.com, via: b2}
  - {at: 2m19s358ms, do: repair, activate: false}
  - {at: 2m34s358ms, do: repair, activate: false}
  - {at: 2m49s358ms, do: repair, activate: false}
