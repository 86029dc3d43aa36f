name: a bolt shows the age of a peer whose removal was undone
about: It has dropped that peer's heartbeat, and shows the age of its copy of the fleet, which is newer.
seed: 36220
network: {between: 5ms..10ms}
bolts: {count: 8, tier1: 5s, tier2: 60s, checkin: 4s, each: {b2: {segment: far}, b3: {segment: far}, b4: {segment: far}, b5: {segment: far}, b6: {segment: far}}, tiny: [roster-page, fleet-page, fleet-commit, exchanges, reports]}
settle: 2m26s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 45s, do: install-servers, bolts: [b1, b2, b3, b4, b5], version: 0.9.1}
  - {at: 59s700ms, do: pin, on: b2, hostname: before60000.example.org, to: b2}
  - {at: 1m, do: mark, bolt: b2, as: b2-until-60000}
  - {at: 1m36ms, fault: partition, groups: [[b1, b4, b8], [b2, b3, b5, b6, b7]], until: 1m59s759ms}
  - {at: 1m136ms, do: remove, on: b2, bolt: b2, dry_run: first}
  - {at: 1m170ms, do: admit, bolts: b7, by: b2}
  - {at: 1m412ms, do: claim, bolt: b2, patterns: ["*.b2.example.com", "*.b2.example.net"], dry_run: first}
  - {at: 1m475ms, do: pin, on: b2, hostname: web1.b4.example.com, to: b3}
  - {at: 1m3s637ms, do: remove-signed, on: b4, bolt: b2, cut: b2-until-60000, via: b5, dry_run: first}
  - {at: 1m47s517ms, fault: crash, bolt: b5, until: 1m47s519ms}
  - {at: 1m47s518ms, do: claim, bolt: b5, patterns: ["*.a.e?st.org", "*.b5.example.com"], dry_run: first}
  - {at: 2m10s781ms, do: pin, on: b1, hostname: before131081.example.org, to: b1}
  - {at: 2m11s81ms, do: mark, bolt: b1, as: b1-until-131081}
  - {at: 2m11s667ms, do: claim, bolt: b1, patterns: ["*.b1.example.com", "*.b1.example.net"], dry_run: first}
  - {at: 2m11s683ms, do: admit, bolts: b3, by: b1}
  - {at: 2m11s686ms, do: remove, on: b1, bolt: b3, dry_run: first}
  - {at: 2m21s, do: remove, on: b5, bolt: b1, cut: b1-until-131081, recovery: true, dry_run: first}
  - {at: 2m21s, do: remove, on: b5, bolt: b4, cut: b1-until-131081, dry_run: first}
  - {at: 2m56s, do: repair, activate: true}
  - {at: 3m11s, do: repair, activate: true}
  - {at: 3m26s, do: repair, activate: true}
