name: free play
about: >-
  Five bolts serve fifteen machines, and nothing goes
  wrong until you make it. Cut one link and watch
  gossip find a way around it, then isolate a bolt and
  publish.
bolts: {count: 5, tier1: 5s, checkin: 10s}
settle: 3m
expect:
  - {sometimes: {version: first}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 0.5s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 1s, do: publish, on: b1, says: first}
  - {at: 2s, do: enroll, on: [b1, b2, b3, b4, b5], envoys: 3,
     hostname: "web{n}.{name}.example.com"}
