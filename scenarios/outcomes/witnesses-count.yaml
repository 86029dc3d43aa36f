name: witnesses count
about: Only the standby is cut off from its primary. A third bolt says that it is linked to the primary, so the promotion is refused.
catches: promote-ignores-witnesses
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b1: {peers: {standby: b2}}}}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 40s, fault: partition, groups: [[b1], [b2]], until: 2m}
  - {at: 80s, id: promotion, do: promote, on: b2}
expect:
  - {finally: {answer: promotion, is: [NOT_DEAD]}}
settle: 2m
