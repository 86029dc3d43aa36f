name: a restore after the peer has restarted
about: >-
  The peer has no heartbeat of the restored bolt any more, only the copy of its fleet on disk. It shows the heartbeat
  that proves this copy, so the bolt gets back two machines that are off.
catches: proof-from-disk-is-not-shown
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 20s, fault: keep-image, bolt: b1, as: img}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "db{n}.b1.example.com"}
  - {at: 50s, fault: agent-crash, envoys: "db*"}
  - {at: 400s, fault: stop, bolt: b1, until: 420s}
  - {at: 405s, fault: restart, bolt: b2}
  - {at: 410s, fault: old-image, bolt: b1, image: img}
