# --set fleet.envoys=240 gives 1,200 machines, and 2400 gives 12,000.
name: five bolts in three regions
about: The fleet of a design review, which the other files of this folder extend. Each bolt has twelve machines, of which 8% are off. All intervals are the defaults.
bolts:
  count: 5
  each:
    b1: {segment: europe}
    b2: {segment: europe}
    b3: {segment: america}
    b4: {segment: america}
    b5: {segment: asia}
network:
  between: 120ms
  bandwidth: 20Mbit/s
  lines:
    - {between: [europe, america], delay: 40ms, bandwidth: 100Mbit/s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 30s, do: publish, on: b1, says: old}
  - {at: 1m, id: fleet, do: enroll, on: [b1, b2, b3, b4, b5], envoys: 12, hostname: "web{n}.{name}.example.com", off: 8%}
expect:
  - {at: 5m, expect: {members: [b1, b2, b3, b4, b5]}}
