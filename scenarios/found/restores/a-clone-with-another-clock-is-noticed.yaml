name: a clone with another clock is noticed
about: The heartbeats of the clone seem to be from before the start of the original. The two must not overtake each other for ever without a word.
catches: clone-with-another-clock-is-missed
seed: 36083
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {segment: far}, b2: {segment: far}, b3: {clock: 600000ms}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 2m46s, fault: clone, bolt: b3, as: twin}
  - {at: 2m48s, do: invite, on: b3, as: in-trouble}
  - {at: 3m28s16ms, do: show-bolt, on: b1, bolt: b3}
  - {at: 3m33s59ms, do: doctor, on: b3}
  - {at: 3m35s345ms, do: evidence, on: b3, limit: 100, dry_run: first}
  - {at: 3m50s999ms, do: doctor, on: b1, dry_run: first}
  - {at: 3m50s999ms, do: doctor, on: b2, dry_run: first}
  - {at: 3m50s999ms, do: doctor, on: b3}
  - {at: 3m51s, fault: power-cut, bolt: twin}
  - {at: 3m56s, do: repair, activate: true}
  - {at: 4m11s, do: repair, activate: true}
  - {at: 4m26s, do: repair, activate: true}
