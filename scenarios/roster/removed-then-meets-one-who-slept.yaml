name: a removed server meets one that slept through its removal
about: A bolt that has not heard of a removal does not bring the removed one back.
rules: [GS-5]
bolts: {count: 4, tier1: 5s}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 60s, fault: stop, bolt: b3, until: 1h}
  - {at: 70s, do: remove, on: b1, bolt: b4}
  - {at: 59m, fault: partition, groups: [[b1, b2], [b3, b4]], until: 90m}
  - {at: 70m, do: invite, on: b4, as: puppet}
  - {at: 75m, do: claim, bolt: b4, patterns: ["*.new.example.com"]}
expect:
  - {at: 89m, expect: {bolt: b3, is: member}}
  - {finally: {members: [b1, b2, b3]}}
  - {finally: {bolt: b4, is: removed}}
  - {finally: {on: b3, owner_of: web1.new.example.com, is: nobody}}
