name: two reloads wait for a paused bolt
about: The one that is sent later is taken first, so the interval of the other is in effect.
seed: 100000448
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, also: [b3]}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b3], by: b1}
  - {at: 1m11s512ms, fault: pause, bolt: b3, until: 2m9s831ms}
  - {at: 1m29s350ms, do: claim, bolt: b3, patterns: ["*.b3.example.com"], dry_run: first}
  - {at: 1m48s459ms, id: intervals, do: set-intervals, bolt: b3, tier1: 4s144ms, tier2: 1m43s631ms}
expect:
  - {finally: {answer: intervals, is: [reconfigured]}}
