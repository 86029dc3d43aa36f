name: a heal undoes no signed version
about: b3 signs later, so its release is live. The machines of the other side keep theirs.
rules: [PO-150, PO-151]
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 45s, do: set-authors, on: b1, keys: [anna, bob], need: 1}
  - {at: 60s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web], port: 1}]}
  - {at: 80s, fault: partition, groups: [[b1, b2], [b3]], until: 160s}
  - {at: 110s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web], port: 2}]}
  - {at: 120s, do: publish-crates, on: b3, says: ports, lines: [{match: "*", crates: [web], port: 3}]}
  - {at: 290s, id: blind, do: publish-crates, on: b3, says: ports, lines: [{match: "*", crates: [web], port: 5}], stacks: checked}
  - {at: 300s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web], port: 4}], stacks: checked, despite: POLICY_CONFLICT}
expect:
  - {finally: {answer: blind, is: [POLICY_CONFLICT]}}
  - {at: 159s, expect: {envoy: web1.b1.example.com, has: symlink /opt/port-2}}
  - {at: 299s, expect: {envoy: web1.b1.example.com, lacks: symlink /opt/port-3}}
  - {finally: {envoy: web1.b1.example.com, has: symlink /opt/port-4}}
