name: a bolt without its database joins by its first invite
about: It has changed its patterns since. It has to get its own rows back before it claims them, or its log forks.
catches: emptied-member-joins-without-its-rows
bolts: {count: 2, tier1: 5s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: invite, on: b1, as: first}
  - {at: 2s, do: join, bolt: b2, with: first}
  - {at: 10s, do: claim, bolt: b2, patterns: ["*.other.example.com"]}
  - {at: 20s, fault: wipe, bolt: b2}
  - {at: 30s, id: again, do: join, bolt: b2, with: first}
expect:
  - {finally: {answer: again, is: [joined]}}
  - {never: {on: b1, alarm: fork}}
  - {never: {on: b1, alarm: twin-rows}}
