name: single runs and entries of the journal rot
about: The bolt starts with them, leaves them out, and fails a check until an operator accepts the loss.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 15s, do: publish, on: b2, says: one}
  - {at: 40s, fault: disk-rot, bolt: b2, in: runs}
  - {at: 41s, fault: disk-rot, bolt: b2, in: journal}
  - {at: 42s, fault: restart, bolt: b2}
  - {at: 55s, do: read-runs, on: b1}
  - {at: 2m30s, do: accept-loss, on: b2}
expect:
  - {at: 60s, expect: {on: b2, check: run history, is: warning}}
  - {at: 2m25s, expect: {on: b2, check: database, is: failed}}
  - {finally: {on: b2, check: database, is: ok}}
