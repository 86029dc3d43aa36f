name: a join that the spanner has admitted is not called refused
about: The joiner's disk is full when the answer comes. Its invite is spent and it is on the member list, so the operator is told to check.
bolts: {count: 2, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: invite, on: b1, as: ticket}
  - {at: 10s, id: first, do: join, bolt: b2, with: ticket}
  - {at: 10001ms, fault: disk-full, bolt: b2, until: 20s}
settle: 2m
expect:
  - {finally: {answer: first, is: [STORAGE_UNCERTAIN]}}
