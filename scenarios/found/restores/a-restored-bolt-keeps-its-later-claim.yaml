name: a restored bolt keeps its later claim
about: A bolt takes the rest and a further pattern after its backup, whose server.yaml comes back with the restore. A restart and a reload keep both. An edit gives them up, also one that leads back to the restored file.
rules: [GR-10]
catches: a-restart-claims-the-restored-file
bolts: {count: 2, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: backup, bolt: b2, as: night}
  - {at: 15s, do: claim, bolt: b2, patterns: ["*.b2.example.com", "db*.example.org"], take_rest: true}
  - {at: 30s, do: restore, bolt: b2, backup: night}
  - {at: 50s, fault: restart, bolt: b2}
  - {at: 60s, do: claim, bolt: b2, patterns: ["*.b2.example.com"]}
  - {at: 70s, do: claim, bolt: b2, patterns: ["*.b2.example.com"], take_rest: true}
  - {at: 80s, do: claim, bolt: b2, patterns: ["*.b2.example.com"]}
expect:
  - {at: 59s, expect: {on: b1, owner_of: mail1, is: b2}}
  - {at: 69s, expect: {on: b1, owner_of: mail1, is: b2}}
  - {at: 79s, expect: {on: b1, owner_of: mail1, is: b2}}
  - {finally: {on: b1, owner_of: mail1, is: nobody}}
  - {finally: {on: b1, owner_of: db1.example.org, is: nobody}}
