name: left after a lost disk
about: A bolt loses its disk, joins again and leaves before its machines are back. No copy has them, and nobody has to admit them.
bolts: {count: 4, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2], by: b1}
  - {at: 5s, do: invite, on: b1, as: for-b3}
  - {at: 6s, do: join, bolt: b3, with: for-b3}
  - {at: 30s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 60s, fault: agent-crash, envoys: web1.b3.example.com, until: 150s}
  - {at: 70s, fault: wipe, bolt: b3}
  - {at: 80s, do: join, bolt: b3, with: for-b3, via: b2, retry: 5s}
  - {at: 110s, do: leave, bolt: b3, successor: b4}
  - {at: 120s, do: admit, bolts: b4, by: b2}
expect:
  - {finally: {that: every envoy served}}
settle: 2m
