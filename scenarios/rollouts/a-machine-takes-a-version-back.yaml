name: a machine takes back a version that cuts it off, and none blames a harmless one for a dead bolt
about: The first machine returns by itself, although its agent restarts meanwhile. Later its bolt dies during a harmless version.
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: firewall, plan: {waves: [{match: [web1.b2.example.com]}, rest], guard: 40s}, harm: {does: cuts-off}}
  - {at: 90s, fault: agent-restart, envoys: web1.b2.example.com}
  - {at: 200s, do: rollout-abort, on: b1}
  - {at: 220s, do: publish, on: b1, says: harmless, plan: {waves: [{match: [web1.b2.example.com]}, rest], bake: 30s, guard: 5s}}
  - {at: 240s, fault: power-cut, bolt: b2, until: 300s}
settle: 5m
expect:
  - {always: {version: firewall, at_most: 1}}
  - {at: 100s, expect: {harmed: cuts-off, exactly: 1}}
  - {at: 195s, expect: {harmed: false}}
  - {at: 195s, expect: {on: b1, rollout: halted, wave: 1}}
  - {finally: {on: b1, rollout: finished}}
  - {finally: {version: harmless}}
