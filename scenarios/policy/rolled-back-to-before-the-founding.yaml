name: rolled back to before the founding
about: >-
  A standalone server with three versions founds a spanner. It crashes while it founds, and again while it publishes the
  next version. It still has version 1 with its files, which the other bolts never had. A rollback there reaches the
  machines of all three.
rules: [PO-131]
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
settle: 3m
steps:
  - {at: 1s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 10s, do: publish-crates, on: b1, says: good, lines: [{match: "*", crates: [base, assets]}]}
  - {at: 15s, do: publish-crates, on: b1, says: other files, lines: [{match: "*", crates: [base, assets]}], edition: 2}
  - {at: 20s, do: publish, on: b1, says: last alone}
  - {at: 30s, do: grow, bolt: b1}
  - {at: 39s, fault: crash-at-effect, bolt: b1, number: 2, until: 45s}
  - {at: 40s, do: found, on: b1}
  - {at: 50s, do: found, on: b1}
  - {at: 51s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 70s, do: enroll, on: b2, hostname: web1.b2.example.com}
  - {at: 70s, do: enroll, on: b3, hostname: web1.b3.example.com}
  - {at: 90s, do: publish, on: b2, says: in the spanner}
  - {at: 90.001s, fault: crash-at-effect, bolt: b1, number: 6, until: 95s}
  - {at: 110s, fault: restart, bolt: b1}
  - {at: 120s, do: ask-config, on: b1, what: diff, version: 2, id: compared}
  - {at: 120s, do: rollback, on: b2, version: 1, id: elsewhere}
  - {at: 125s, do: rollback, on: b1, version: 1, id: at-the-founder}
expect:
  - {at: 49s, expect: {on: b1, gives: last alone}}
  - {at: 119s, expect: {on: b1, gives: in the spanner}}
  - finally: {answer: compared, is: [policy-changes]}
  - finally: {answer: elsewhere, is: [VERSION_UNKNOWN]}
  - finally: {answer: at-the-founder, is: [published]}
  - finally: {envoy: web1.b1.example.com, applied: good}
  - finally: {envoy: web1.b2.example.com, applied: good}
  - finally: {envoy: web1.b3.example.com, applied: good}
