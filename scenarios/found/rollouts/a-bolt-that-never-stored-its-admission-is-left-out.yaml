name: a bolt that never stored its admission is left out
about: Its disk is read-only when it joins, so the others list it and it runs as no member. A rollout does not wait for it.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1ms, fault: disk-read-only, bolt: b2, until: 17s}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 3m31s, do: publish, on: b1, says: new, plan: {waves: [{match: [web*]}, rest]}}
expect:
  - {at: 3m30s, expect: {bolt: b2, is: unadmitted}}
  - {at: 3m30s, expect: {on: b1, members: [b1, b2]}}
  - {finally: {on: b1, rollout: finished}}
