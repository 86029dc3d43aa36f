name: refused reloads leave the interval as it was
about: Two reloads overlap and are both refused. The bolt goes on with the interval of its start, whatever server.yaml says.
seed: 31951
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 3m39s582ms, do: claim, bolt: b2, patterns: [db-1*, "**et", aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.b.org, db*, A2?A.?AS*ET, "*0.[o-z]rg", "AAAAAAAAAAAAAAAAAAAAAAAAAAA[A-Z]AAAAAAAAAAAAAAAAAAAAAAAAAAAAA*", web12.a.ea*, z-9.*, "a12[0.]east*", "a2.a[.-]eas*", "*[t-z].or[g]", "a12[0.][a-z0-9].east[.-]net", "a-12.we[a-s]t.org", "*ba-1.a[.-]east.*", "*.b2.example.com"]}
  - {at: 3m41s580ms, fault: disk-slow, bolt: b2, by: 20ms, until: 4m34s}
  - {at: 4m4s345ms, do: set-intervals, bolt: b2, tier1: 3s265ms, tier2: 1m46s399ms}
  - {at: 4m4s361ms, do: set-intervals, bolt: b2, tier1: 4s223ms, tier2: 3m9s267ms}
  - {at: 5m9s, do: repair, activate: true}
  - {at: 5m24s, do: repair, activate: true}
  - {at: 5m39s, do: repair, activate: true}
