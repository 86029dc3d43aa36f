name: quick to heal
about: Five bolts with default intervals are split for a minute, for ten minutes, and in one direction, while both sides write. Two seconds after each split they are in touch and agree, although no multicast crosses between the sides.
bolts:
  count: 5
  patterns: "*.{name}.example.com"
  each:
    b4: {segment: west}
    b5: {segment: west}
network: {latency: 200us..1ms, between: 2ms..10ms}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 40s, fault: partition, groups: [[b1, b2, b3], [b4, b5]], until: 100s}
  - {at: 50s, do: claim, bolt: b1, patterns: ["*.one.example.com"]}
  - {at: 50s, do: claim, bolt: b5, patterns: ["*.two.example.com"]}
  - {at: 200s, fault: partition, groups: [[b1, b2, b3], [b4, b5]], until: 800s}
  - {at: 210s, do: claim, bolt: b2, patterns: ["*.three.example.com"]}
  - {at: 210s, do: claim, bolt: b4, patterns: ["*.four.example.com"]}
  - {at: 300s, fault: crash, bolt: b5, until: 400s}
  - {at: 900s, fault: one-way, from: [b1, b2, b3], to: [b4, b5], until: 1020s}
  - {at: 910s, do: claim, bolt: b3, patterns: ["*.five.example.com"]}
expect:
  - {at: 44s, expect: {on: b1, sees: b5, marked: [link down]}}
  - {at: 102s, expect: {that: every link is up}}
  - {at: 102s, expect: {that: everyone sees everyone fresh}}
  - {at: 102s, expect: {that: all rosters equal}}
  - {at: 799s, expect: {on: b1, sees: b5, marked: [stale, link down]}}
  - {at: 802s, expect: {that: every link is up}}
  - {at: 802s, expect: {that: everyone sees everyone fresh}}
  - {at: 802s, expect: {that: all rosters equal}}
  - {at: 1022s, expect: {that: every link is up}}
  - {at: 1022s, expect: {that: everyone sees everyone fresh}}
  - {at: 1022s, expect: {that: all rosters equal}}
