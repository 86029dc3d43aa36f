name: an outage ends during a trial
about: The bolt runs all along, and cannot know that the network was down. A baking canary blames a harmless version, and the rollout halts.
bolts: {count: 1, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, site: office, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: harmless, plan: {waves: [{canaries: 1}, rest], bake: 60s, guard: 40s}}
  - {at: 75s, fault: isolate, bolts: [b1], until: 140s}
expect:
  - {finally: {on: b1, rollout: halted}}
