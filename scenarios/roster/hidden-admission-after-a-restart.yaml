name: a bolt vouches after its restart
about: The only member that holds an admission beyond a cut restarts before it has vouched for it. It does so after its start, and a bolt of the last release passes the row on to one that it alone can reach.
rules: [RO-15]
bolts: {count: 5, tier1: 20s, each: {b5: {release: 0.7.0}}}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b5], by: b1}
  - {at: 20s, do: invite, on: b1, as: key, for: b4}
  - {at: 30s, fault: partition, groups: [[b1, b5], [b2, b3, b4]], until: 90s}
  - {at: 40s, do: join, bolt: b4, with: key, via: b3}
  - {at: 50s, fault: stop, bolt: b4}
  - {at: 60s, do: remove, on: b1, bolt: b3}
  - {at: 98s, fault: restart, bolt: b2}
  - {at: 99s, fault: bridge, groups: [[b1], [b2]], by: b5, until: 4m}
expect:
  - {at: 105s, expect: {invite: key, on: b1, is: open}}
  - {at: 239s, expect: {invite: key, on: b1, is: spent}}
  - {finally: {that: all rosters equal}}
