name: a bolt is removed while it writes an admission
about: The row of the removal reaches its slow disk just before the admission. That one is void, and the join is refused.
seed: 213
network: {between: 40ms..150ms}
bolts: {count: 4, tier1: 5s, tier2: 300s, checkin: 10s, also: [b7], each: {b3: {segment: far}, b4: {segment: far}, b7: {segment: far}}}
settle: 5m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 1m4s565ms, do: invite, on: b3, as: queued-64565, dry_run: first}
  - {at: 1m5s169ms, do: remove, on: b2, bolt: b3, dry_run: first}
  - {at: 1m5s565ms, fault: disk-slow, bolt: b3, by: 200ms, until: 1m6s565ms}
  - {at: 1m5s565ms, do: pin, on: b3, hostname: queued-64565.example.com, to: b3}
  - {at: 1m5s620ms, id: late, do: join, bolt: b7, with: queued-64565, dry_run: first}
expect:
  - {finally: {answer: late, is: [NOT_A_MEMBER]}}
  - {finally: {members: [b1, b2, b4]}}
