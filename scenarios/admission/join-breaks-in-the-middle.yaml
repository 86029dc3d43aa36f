name: the line breaks after the invite was spent
about: The invite is spent and the joiner has nothing. The same join again is answered.
bolts: {count: 2, also: [new], tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, do: invite, on: b1, as: ticket}
  - {at: 30s, fault: crash-at-write, bolt: b1, moment: after-sync, row: admit, until: 60s}
  - {at: 31s, do: join, bolt: new, with: ticket}
  - {at: 45s, fault: restart, bolt: new}
  - {at: 90s, do: join, bolt: new, with: ticket, via: b2, retry: 5s}
expect:
  - {finally: {members: [b1, b2, new]}}
  - {always: {token: ticket, admits: at most one}}
