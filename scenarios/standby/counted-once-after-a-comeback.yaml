name: counted once after a comeback
about: >-
  A primary that was failed over starts again, and its start waits for a slow standby. Heartbeats are rare. Within
  seconds it sees the standby, and no longer counts the machines that were adopted.
bolts: {count: 2, tier1: 1m, checkin: 10s, each: {b1: {peers: {standby: b2}}}}
settle: 6m
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 150s, fault: crash, bolt: b1, until: 600s}
  - {at: 160s, do: promote, on: b2}
  - {at: 599s, fault: delay, by: 200ms, until: 603s}
expect:
  - {at: 599s, expect: {on: b2, serves: 3}}
  - {at: 608s, expect: {on: b1, sees: b2, not: [stale]}}
  - {at: 608s, expect: {on: b1, serves: 0}}
