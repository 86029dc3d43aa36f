name: an unadmitted server learns the rank of a fallback list
about: >
  A server is restored to before it founded a spanner. Its agents show the rank of their list, which it cannot store
  until it signs one as a member. I25 must not take that for a lost write.
seed: 270108977
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
steps:
  - {at: 25s227ms, do: backup, bolt: b1, as: nightly}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 1m10s274ms, do: grow, bolt: b1}
  - {at: 1m10s774ms, do: found, on: b1}
  - {at: 1m16s929ms, do: restore, bolt: b1, backup: nightly, keep_config: true, data_lost: false}
expect:
  - {finally: {on: b1, serves: 3}}
