name: a partition
about: >-
  The network splits and each half writes to its
  roster, so that there are two rosters and only one
  half has the new version. After the heal, watch them
  merge into one, and the version reach the other
  machines.
bolts: {count: 4, tier1: 5s, checkin: 10s}
steps:
  # Four bolts form a spanner, with two machines each.
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 3s, do: publish, on: b1, says: first}
  - {at: 4s, do: enroll, on: [b1, b2, b3, b4], envoys: 2,
     hostname: "web{n}.{name}.example.com"}
  # No half needs a majority: both go on taking orders.
  - {at: 10s, fault: partition, groups: [[b1, b2], [b3, b4]], until: 35s}
  - {at: 15s, do: publish, on: b1, says: second}
  - {at: 25s, do: invite, on: b3, as: ticket}
expect:
  - {sometimes: {on: b1, sees: b3, marked: [stale]}}
  - {within: 30s after heal, expect: {that: all rosters equal}}
  - {finally: {that: one policy everywhere}, despite_faults: true}
settle: 35s
