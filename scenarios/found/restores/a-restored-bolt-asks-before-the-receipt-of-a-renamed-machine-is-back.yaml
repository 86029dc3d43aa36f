name: a restored bolt asks before the receipt of a renamed machine is back
about: >-
  b1 is restored to before the rename, and b2 has lost its disk when b1 asks for receipts. b1 has to ask again, or
  the machine is counted under both names for good.
bolts: {count: 3, tier1: 5s, tier2: 10s, checkin: 20s}
settle: 3m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b3], by: b1}
  - {at: 1s, do: invite, on: b1, as: for-b2}
  - {at: 2s, do: join, bolt: b2, with: for-b2, retry: 1s}
  - {at: 20s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: make-token, on: b2, as: names, hostnames: "*", uses: 5, ttl: 30d}
  - {at: 50s, fault: keep-image, bolt: b1, as: before}
  - {at: 1m, do: rename-with, enrollment_token: names, envoys: web1.b1.example.com, hostname: db1.b2.example.com}
  - {at: 119s, fault: agent-crash, envoys: db1.b2.example.com, until: 265s}
  - {at: 2m, fault: lose-disk, bolt: b2, until: 130s}
  - {at: 122s, fault: old-image, bolt: b1, image: before}
  - {at: 4m, do: join, bolt: b2, with: for-b2, retry: 1s}
expect:
  - {finally: {on: b1, serves: 0}}
  - {finally: {on: b2, serves: 1}}
