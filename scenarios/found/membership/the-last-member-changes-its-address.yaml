name: the last member changes its address
about: No other server can tell the agent the new address. The check fleet has to show that the machine is offline.
seed: 99206347
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 2m13s323ms, do: enroll, on: b2, hostname: aba-2.org}
  - {at: 2m52s282ms, do: remove, on: b1, bolt: b2}
  - {at: 2m58s402ms, fault: move, bolts: b1}
  - {at: 4m12s, do: repair, activate: false}
  - {at: 4m27s, do: repair, activate: false}
  - {at: 4m42s, do: repair, activate: false}
  - {at: 6m, id: shown, do: doctor, on: b1, check: fleet}
expect:
  - {finally: {answer: shown, is: [warning]}}
