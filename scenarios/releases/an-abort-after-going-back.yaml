name: an abort after going back
about: A bolt and all agents go back during the bake. The abort still takes away what the version has added.
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b2: {release: 0.7.0}}}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 1, hostname: "web{n}.{name}.example.com"}
  - {at: 15s, do: publish-crates, on: b1, says: old, lines: [{match: "*", crates: [base]}]}
  - {at: 40s, do: publish-crates, on: b2, says: new, lines: [{match: "*", crates: [base, web]}], plan: {waves: [{match: [web1.b1.example.com]}, rest], bake: 5m}}
  - {at: 70s, do: downgrade, bolts: b1, envoys: "*"}
  - {at: 100s, do: rollout-abort, on: b1}
  - {at: 140s, do: upgrade, all: true}
expect:
  - {at: 95s, expect: {has: file /etc/site.conf, exactly: 1}}
  - {at: 135s, expect: {lacks: file /etc/site.conf}}
  - {finally: {on: b2, rollout: aborted}}
