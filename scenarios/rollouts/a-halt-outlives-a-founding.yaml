name: a halt outlives the founding of a spanner
about: A single server has halted a bad version, and then founds a spanner. The halt stays, with its cause, and the abort still finds the base.
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 1s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 10s, do: publish, on: b1, says: old}
  - {at: 40s, do: publish, on: b1, says: bad, staged: true, harm: {does: fails}}
  - {at: 70s, do: grow, bolt: b1}
  - {at: 75s, do: found, on: b1}
  - {at: 80s, do: admit, bolts: b2, by: b1}
  - {at: 3m, do: rollout-abort, on: b1}
settle: 1m
expect:
  - {at: 170s, expect: {on: b2, rollout: halted, wave: 1}}
  - {always: {version: bad, at_most: 1}}
  - {finally: {version: old}}
