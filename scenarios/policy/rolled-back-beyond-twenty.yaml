name: rolled back beyond twenty versions
about: >-
  With policy.keep, b1 still has version 1 and its files after 22 further versions and a restart. b2 has dropped it, so
  the rollback works only at b1. From there it reaches b2 and its machines.
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {keep: 30}}}
settle: 3m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 30s, do: publish-crates, on: b2, says: good, lines: [{match: "*", crates: [base, assets]}]}
  - {at: 35s, do: publish-crates, on: b2, says: other files, lines: [{match: "*", crates: [base, assets]}], edition: 2}
  - {at: 46s, do: publish, on: b2, says: version 3}
  - {at: 48s, do: publish, on: b2, says: version 4}
  - {at: 50s, do: publish, on: b2, says: version 5}
  - {at: 52s, do: publish, on: b2, says: version 6}
  - {at: 54s, do: publish, on: b2, says: version 7}
  - {at: 56s, do: publish, on: b2, says: version 8}
  - {at: 58s, do: publish, on: b2, says: version 9}
  - {at: 60s, do: publish, on: b2, says: version 10}
  - {at: 62s, do: publish, on: b2, says: version 11}
  - {at: 64s, do: publish, on: b2, says: version 12}
  - {at: 66s, do: publish, on: b2, says: version 13}
  - {at: 68s, do: publish, on: b2, says: version 14}
  - {at: 70s, do: publish, on: b2, says: version 15}
  - {at: 72s, do: publish, on: b2, says: version 16}
  - {at: 74s, do: publish, on: b2, says: version 17}
  - {at: 76s, do: publish, on: b2, says: version 18}
  - {at: 78s, do: publish, on: b2, says: version 19}
  - {at: 80s, do: publish, on: b2, says: version 20}
  - {at: 82s, do: publish, on: b2, says: version 21}
  - {at: 84s, do: publish, on: b2, says: version 22}
  - {at: 86s, do: publish, on: b2, says: version 23}
  - {at: 100s, fault: restart, bolt: b1}
  - {at: 120s, do: rollback, on: b2, version: 1, id: dropped}
  - {at: 125s, do: rollback, on: b1, version: 1, id: kept}
expect:
  - {at: 130s, expect: {answer: dropped, is: [VERSION_GONE]}}
  - {at: 130s, expect: {answer: kept, is: [published]}}
  - {at: 160s, expect: {envoy: web1.b2.example.com, applied: good}}
