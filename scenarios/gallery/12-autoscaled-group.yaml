name: an autoscaled group
about: >-
  A version fails no resource, but the cloud replaces
  each machine that gets it. Watch the rollout halt,
  and the new machines start on the good version.
bolts: {count: 2, tier1: 5s, checkin: 10s, forget_after: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 3s, do: publish, on: b1, says: good}
  - {at: 4s, do: make-token, on: b1, as: web, uses: 100,
     hostnames: "{id}.web.b1.example.com"}
  # The cloud keeps six machines running, and later eight.
  - {at: 5s, until: 3m, fault: cloud-group, enrollment_token: web,
     size: 6, boot: 5s, every: 2s}
  - {at: 30s, do: publish, on: b1, says: bad,
     harm: {does: gets-replaced, after: 8s},
     plan: {waves: [{canaries: 1}, rest]}}
  - {at: 130s, fault: cloud-resize, enrollment_token: web, size: 8}
  - {at: 160s, do: rollout-abort, on: b2}
expect:
  - {always: {version: bad, at_most: 2}}
  - {at: 159s, expect: {on: b2, rollout: halted, wave: 1}}
  - {at: 159s, expect: {version: good, at_least: 8}}
settle: 40s
