name: all disks lose their tails at once
about: The witnesses have lost the same entries, so only the gap in each journal shows them to audit verify.
settle: 3m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: v1}
  - {at: 50s, do: publish, on: b1, says: v2}
  - {at: 60s, fault: disk-lose-tail, bolt: b1, last: 15s}
  - {at: 60s, fault: disk-lose-tail, bolt: b2, last: 15s}
  - {at: 60s, fault: disk-lose-tail, bolt: b3, last: 15s}
  - {at: 75s, do: read-journal, on: b1}
expect:
  - {finally: {on: b1, check: acknowledged writes, is: failed}}
