name: a crash takes a burst of sign-ins
about: Only those beyond the burst are answered at once, and the journal need not have these.
bolts: {count: 1, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 9s, fault: disk-slow, bolt: b1, by: 2s, until: 12s}
  - {at: 10s, do: sign-in, on: b1, role: viewer, times: 25, id: flood}
  - {at: 11s, fault: power-cut, bolt: b1, until: 15s}
expect:
  - {finally: {answer: flood, is: [journal-recorded]}}
