name: the founder is lost and removed with the recovery key
about: Nobody is older than the founder but the recovery key. A member asked with it removes the founder; without it REMOVE_NEEDS_ELDER says so.
bolts: {count: 3, patterns: "*.{name}.example.com", tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, fault: power-cut, bolt: b1}
  - {at: 60s, do: remove, on: b2, bolt: b1, id: without}
  - {at: 90s, do: remove, on: b2, bolt: b1, recovery: true, id: with}
expect:
  - {finally: {answer: without, is: [REMOVE_NEEDS_ELDER]}}
  - {finally: {answer: with, is: [removed]}}
  - {finally: {members: [b2, b3]}}
