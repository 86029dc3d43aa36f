# Written by VIGO_RENEW=1 npm test -- work-budget
agent check-in: 2992
agent enroll: 180
agent file-part: 280
agent report: 338
beacon: 1724
call agent-tables: 174
call agents-below: 5
call arrived: 10
call check-files: 13
call chunks: 4
call envoys: 3
call fetch: 20
call file-part: 80
call fleet: 242
call fleets-changed: 24
call inherited: 28
call join-order: 53
call journal: 432
call journal-head: 474
call keep-journal: 21
call kept-entries: 3
call move: 3
call newcomers: 59
call newest-beacon: 246
call note-tokens: 192
call offer: 129
call offer-envoy: 17
call peer-view: 9
call policy-page: 114
call present-ancestry: 1
call reconcile: 207
call reconcile-envoys: 3
call redeem: 6
call removal-digests: 747
call removal-pages: 59
call return: 2
call rollout-reports: 109
call runs: 20
commit assignment: 177
commit enrollment-token: 32
commit envoy: 173
commit fallback: 49
commit fleet-copy: 271
commit forget: 5
commit high-water: 268
commit journal: 263
commit nothing: 230
commit past-run: 14
commit policy: 55
commit presence: 2
commit profile: 209
commit removals: 55
commit rollout-report: 23
commit row: 288
commit run: 338
commit setting: 1451
multicast hint: 63
push: 87
read copied-envoys: 12
read copied-tokens: 2
read journal: 436
read policy: 87
read runs: 55
read scan: 8
read unused-names: 2
tell hearing: 384
tell newest: 124
tell row: 129
wake ask again whether an order is stored: 46
wake ask for the envoys of a bolt that is gone: 7
wake ask who has arrived: 20
wake ask who was taken over: 12
wake audit: 4
wake beacon: 1465
wake beacon of a change: 231
wake bring copies of fleets up to date: 1982
wake drain: 248
wake exchange: 248
wake fetch files: 1
wake forget ephemeral machines: 176
wake licence count: 153
wake look after the pair: 178
wake look after the removal log: 485
wake look after the rollout: 1680
wake look for silent envoys: 858
wake look for stale peers: 1711
wake push a rollback: 4
wake rebalance: 4
wake tell of moves: 13
wake tell of newcomers: 93
wake tell the head of the journal: 290
wake write marks: 4
