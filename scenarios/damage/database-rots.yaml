name: a database rots under a running bolt
about: >-
  After etcd-io/etcd#14102, in which members ran on with damaged files and gave different answers. Here the bolt finds
  the damage when it reads its disk, tells its peers, and refuses its next start. Another bolt takes its machines over.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 15s, do: publish, on: b1, says: one}
  - {at: 20s, fault: disk-rot, bolt: b2}
  - {at: 22s, do: check-database, on: b2, id: check}
  - {at: 35s, fault: restart, bolt: b2}
  - {at: 60s, do: takeover, on: b1, bolt: b2}
expect:
  - {finally: {answer: check, is: [DATABASE_DAMAGED]}}
  - {at: 30s, expect: {on: b2, check: database, is: failed}}
  - {at: 30s, expect: {on: b1, check: disk of b2, is: failed}}
  - {finally: {bolt: b2, up: false}}
  - {finally: {that: every envoy served}}
