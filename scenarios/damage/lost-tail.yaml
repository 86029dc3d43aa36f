name: a disk loses writes that it had synced
about: >-
  After etcd-io/etcd#14143, in which a member came back from a simulated power cut without its last writes. The bolt
  counts its commits outside the database, so it says what it lacks, also after a restart, until an operator
  accepts that.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 25s, do: publish, on: b2, says: one}
  - {at: 30s, fault: disk-lose-tail, bolt: b2, last: 10s, until: 32s}
  - {at: 40s, do: publish, on: b2, says: two}
  - {at: 42s, fault: restart, bolt: b2}
  - {at: 55s, do: accept-loss, on: b2}
expect:
  - {at: 50s, expect: {on: b2, check: acknowledged writes, is: failed}}
  - {finally: {on: b2, check: acknowledged writes, is: ok}}
  - {finally: {on: b2, gives: two}}
  - {finally: {that: every envoy served}}
