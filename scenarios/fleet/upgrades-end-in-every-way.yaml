name: upgrades end in every way
about: >-
  Of five agents one is upgraded, one fails its trial, one dies, one never ends, and one is a package. Then more are
  ordered than a bolt upgrades at once, and more than it remembers. The model of promises judges each report.
bolts: {count: 2, tier1: 30s, checkin: 2m}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: install-servers, bolts: [b1, b2], version: 0.10.0}
  - {at: 10s, do: enroll, on: b2, envoys: 5, hostname: "web{n}.b2.example.com"}
  - {at: 10s, do: enroll, on: b1, envoys: 160, hostname: "db{n}.b1.example.com"}
  - {at: 20s, do: install-agents, envoys: "*", version: 0.9.0, trial: 40s}
  - {at: 21s, do: install-agents, envoys: web2.b2.example.com, version: 0.9.0, upgrade: fails}
  - {at: 21s, do: install-agents, envoys: web4.b2.example.com, version: 0.9.0, upgrade: hangs}
  - {at: 21s, do: install-agents, envoys: web5.b2.example.com, version: 0.9.0, upgrade: is a package}
  - {at: 4m, do: upgrade, on: b1, envoys: "web*", dry_run: true}
  - {at: 5m, id: ordered, do: upgrade, on: b1, envoys: "web*"}
  - {at: 5m10s, fault: agent-crash, envoys: web3.b2.example.com, until: 10m}
  - {at: 6m, do: list-upgrades, on: b1, bolt: b2}
  - {at: 8m, do: list-upgrades, on: b2, bolt: b2}
  - {at: 10m, do: upgrade, on: b1, envoys: "db*"}
  - {at: 10m5s, id: full, do: upgrade, on: b1, envoys: db160.b1.example.com}
  - {at: 10m6s, do: list-upgrades, on: b1, bolt: b1}
  - {at: 14m, do: upgrade, on: b1, envoys: "db*"}
  - {at: 18m, do: upgrade, on: b1, envoys: "db*"}
  - {at: 22m, do: upgrade, on: b1, envoys: "db*"}
  - {at: 30m, do: list-upgrades, on: b2, bolt: b2}
expect:
  - {finally: {answer: ordered, is: [upgrades]}}
  - {finally: {answer: full, is: [BUSY]}}
settle: 10m
