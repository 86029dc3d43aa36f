name: a founder moves to a spanner with fewer rows
about: A server that has founded a spanner of its own joins another, and gives up its rows, which are more than it gets.
seed: 99207607
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m31s653ms, do: leave, bolt: b3, successor: b4, dry_run: first}
  - {at: 1m31s993ms, fault: partition, groups: [[b1, b4], [b2, b3]], until: 2m25s199ms}
  - {at: 1m48s601ms, do: found, on: b4, dry_run: first}
  - {at: 2m27s760ms, do: claim, bolt: b4, patterns: ["[z-z]12.n*", "[z]?0.east.*", "*east.o[r]g", "*.b4.example.com"]}
  - {at: 2m42s448ms, do: claim, bolt: b4, patterns: ["z-0*s[xt-][0.]*", "*12.a.east.net", "[w-z]eb0*[-.a]east.org*", "a-9[0.]we*", "*.b4.example.com"], dry_run: first}
  - {at: 2m42s602ms, fault: isolate, bolts: b2, until: 4m8s290ms}
  - {at: 2m43s178ms, do: claim, bolt: b4, patterns: ["*[xn-]et", "z-0*s[xt-][0.]*", "[w-z]eb0*[-.a]east.org*", "a-9[0.]we*", "aaaaaaaaaaaaaaaaaa[a-a]aa[a-z0-9]aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.org", "*.b4.example.com"]}
  - {at: 3m28s587ms, do: claim, bolt: b4, patterns: ["z1*a.e[a-a]st.net", "*[xn-]et", "z-0*s[xt-][0.]*", "aaaaaaaaaaaaaaaaaa[a-a]aa[a-z0-9]aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.org", "*.b4.example.com"], dry_run: first}
  - {at: 3m51s616ms, do: claim, bolt: b4, patterns: ["*12.n*", "*.[a-w]e[s]*", z-9*, "z1*a.e[a-a]st.net", "*[xn-]et", "z-0*s[xt-][0.]*", "db-0[.-]west.org", db*, "*e*", z0*eas*, "*[a-d]b-[x9-].*.net", "a-9.we*or[a-g]", "*.o?g", db-2.a.east.net, "*D*.O[R-Z]*", "[w-z][a-z0-9][b-z]-2.n*", "*-1.ea[xs-]t*", "aaaaaaaaaaaaaaaaaaa?aaaaaaaaaaaaaaaaaaaaaaaaaaa[a-z]aaaaa[a-z]aaaaaaa*", "*ET", a9.wes*rg, "web[0-]12*eas*", aba-0.net, db9.org*, "*.b4.example.com"]}
  - {at: 5m38s88ms, do: claim, bolt: b4, patterns: ["*z-9.w[e]st.org", "*.[a-w]e[s]*", "*[xn-]et", "z-0*s[xt-][0.]*", "db-0[.-]west.org", "*e*", z0*eas*, "*-1.ea[xs-]t*", "aaaaaaaaaaaaaaaaaaa?aaaaaaaaaaaaaaaaaaaaaaaaaaa[a-z]aaaaa[a-z]aaaaaaa*", "web[0-]12*eas*", aba-0.net, "*.b4.example.com"]}
  - {at: 5m59s, do: admit, bolts: b4, by: b2}
  - {at: 6m19s, do: remove, on: b2, bolt: b3, recovery: true}
  - {at: 6m24s, do: repair, activate: true}
  - {at: 6m39s, do: repair, activate: true}
  - {at: 6m54s, do: repair, activate: true}
