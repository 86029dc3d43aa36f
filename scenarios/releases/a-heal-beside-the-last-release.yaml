name: a bolt of the release before meets a heal
about: All bolts agree on the live version. Only the machines of the older bolt lose their fix. Older agents keep theirs.
rules: [PO-150]
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b2: {release: 0.7.0}}}
agents: {release: 0.7.0}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 80s, fault: partition, groups: [[b1, b2], [b3]], until: 160s}
  - {at: 110s, do: publish, on: b1, says: fix}
  - {at: 111s, do: publish, on: b3, says: other-2}
  - {at: 112s, do: publish, on: b3, says: other-3}
  - {at: 113s, do: publish, on: b3, says: other-4}
  - {at: 240s, do: upgrade, all: true}
  - {at: 320s, do: publish, on: b2, says: both}
expect:
  - {at: 239s, expect: {envoy: web1.b2.example.com, applied: other-4}}
  - {at: 319s, expect: {on: b1, gives: other-4}}
  - {at: 319s, expect: {on: b2, gives: other-4}}
  - {at: 319s, expect: {envoy: web1.b1.example.com, applied: fix}}
  - {finally: {envoy: web1.b1.example.com, applied: both}}
