name: an old bolt adopts a machine and forgets its token
about: >-
  A bolt of ab8d57b0 takes back a machine that enrolled with a token, and later admits a second machine with that
  token.
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 5s, multicast: false, each: {b1: {segment: far, standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {segment: far, standalone: false}, b3: {segment: far}, b4: {segment: far, release: ab8d57b0}}, tiny: [roster-page, fleet-page, policy-page, copy-page, reports]}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 53s74ms, do: make-token, on: b1, as: spent-93074, hostnames: spent-93074-*}
  - {at: 54s74ms, do: enrol-with, enrollment_token: spent-93074, hostname: spent-93074-first.b1.example.com, via: b1}
  - {at: 1m33s218ms, fault: pause, bolt: b1, until: 2m3s508ms}
  - {at: 1m39s424ms, do: promote, on: b2, without_copy: false}
  - {at: 1m43s439ms, do: enrol-with, enrollment_token: spent-93074, hostname: spent-93074-second.b1.example.com, via: b2}
  - {at: 2m4s857ms, do: downgrade, bolts: b1}
  - {at: 2m7s285ms, fault: isolate, bolts: b2, until: 2m59s246ms}
  - {at: 2m20s, do: return, on: b1, bolt: b1}
  - {at: 2m35s, do: takeover, on: b1, bolt: b2}
  - {at: 2m57s797ms, do: upgrade, bolts: b1}
  - {at: 3m1s910ms, do: return, on: b2, bolt: b2}
  - {at: 3m52s141ms, do: downgrade, bolts: b1}
  - {at: 4m18s, do: return, on: b1, bolt: b1}
  - {at: 4m23s, do: return, on: b2, bolt: b2}
  - {at: 4m28s, do: repair, activate: true}
  - {at: 4m43s, do: repair, activate: true}
  - {at: 4m58s, do: repair, activate: true}
expect:
  - {finally: {on: b1, serves: 2}}
