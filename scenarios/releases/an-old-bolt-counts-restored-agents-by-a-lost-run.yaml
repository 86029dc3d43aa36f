name: an old bolt counts restored agents by a lost run
about: A bolt of ab8d57b0 does not ask a restored agent for its latest run, so it counts the machine by an outdated status.
seed: 116000073
bolts: {count: 8, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0}, b2: {release: ab8d57b0}, b4: {release: ab8d57b0}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 40s, do: publish, on: b1, says: before the authors}
  - {at: 1m27s398ms, do: set-authors, on: b2, keys: [anna, anna-2, bob, carol, dan], need: 2, anew: true}
  - {at: 1m27s433ms, do: enrol, on: b4, envoys: 4, hostname: "slow87433-{n}.b4.example.com"}
  - {at: 1m27s733ms, fault: resource-fails, envoys: "*", resource: file /etc/scenario, until: 2m47s4ms}
  - {at: 1m55s760ms, fault: agent-keep-image, envoys: "*", as: agents-at-165552}
  - {at: 2m45s552ms, fault: agent-old-image, envoys: "*", copy: agents-at-165552}
  - {at: 4m14s, do: repair, activate: false}
  - {at: 4m29s, do: repair, activate: false}
  - {at: 4m44s, do: repair, activate: false}
expect:
  - {finally: {on: b4, serves: 4}}
  - {finally: {version: 2}}
