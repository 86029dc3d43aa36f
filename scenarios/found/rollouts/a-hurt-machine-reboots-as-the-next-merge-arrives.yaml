name: a hurt machine reboots as the next merge arrives
about: The halted change reaches no further machine meanwhile.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: ports, lines: [{match: "web1.b1.*", crates: [web, checks], port: 1}, {match: "*", crates: [web, checks], port: 1}]}
  - {at: 60s, do: publish-crates, on: b1, says: ports, lines: [{match: "web1.b1.*", crates: [web, checks], port: 2}, {match: "*", crates: [web, checks], port: 2}], plan: {waves: [{match: ["web1.b1.*"]}, rest]}, harm: {does: fails, resource: symlink /opt/port-2}}
  - {at: 118s, fault: agent-crash, envoys: web1.b1.example.com, until: 190s}
  - {at: 120s, do: publish-crates, on: b1, says: ports, stacks: checked, lines: [{match: "web1.b1.*", crates: [web, checks, tools], port: 2}, {match: "*", crates: [web, checks, db], port: 2}], staged: true}
expect:
  - {at: 115s, expect: {on: b1, rollout: halted}}
  - {always: {harmed: fails, at_most: 1}}
