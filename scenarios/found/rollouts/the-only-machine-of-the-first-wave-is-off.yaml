name: the only machine of the first wave is off
about: The next wave is the first that tries the version, so it gets no budget. Each bolt begins with one machine.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 12, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 40s, fault: agent-crash, envoys: web1.b1.example.com}
  - {at: 100s, do: publish, on: b1, says: bad, plan: {waves: [{match: [web1.b1.example.com]}, rest]}, harm: {does: fails}}
expect:
  - {finally: {harmed: fails, exactly: 2}}
