# Written by VIGO_RENEW=1 npm test -- work-budget
agent check-in: 3597
agent enroll: 190
agent file-part: 280
agent report: 394
beacon: 1911
call agent-tables: 233
call agents-below: 6
call arrived: 22
call check-files: 13
call chunks: 8
call enroll: 1
call envoys: 4
call fetch: 21
call file-part: 80
call fleet: 308
call fleets-changed: 66
call inherited: 28
call join-order: 55
call journal: 508
call journal-head: 556
call keep-journal: 21
call kept-entries: 3
call locate: 1
call move: 15
call newcomers: 105
call newest-beacon: 406
call note-tokens: 231
call offer: 135
call offer-envoy: 35
call peer-view: 64
call policy-page: 126
call present-ancestry: 1
call reconcile: 228
call reconcile-envoys: 3
call redeem: 6
call removal-digests: 881
call removal-offer: 1
call removal-pages: 69
call return: 2
call rollout-reports: 157
call runs: 38
call take-out: 1
commit assignment: 223
commit enrollment-token: 36
commit envoy: 215
commit fallback: 61
commit fleet-copy: 324
commit forget: 5
commit high-water: 289
commit journal: 288
commit nothing: 273
commit past-run: 27
commit policy: 59
commit presence: 2
commit profile: 236
commit removals: 63
commit rollout-report: 51
commit row: 306
commit run: 394
commit setting: 1734
multicast hint: 71
push: 123
read copied-envoys: 12
read copied-tokens: 2
read journal: 512
read policy: 93
read runs: 91
read scan: 8
read unused-names: 2
tell hearing: 416
tell newest: 143
tell row: 138
wake ask again whether an order is stored: 51
wake ask for the envoys of a bolt that is gone: 7
wake ask who has arrived: 38
wake ask who was taken over: 12
wake audit: 4
wake beacon: 1583
wake beacon of a change: 291
wake bring copies of fleets up to date: 2127
wake drain: 307
wake exchange: 279
wake fetch files: 1
wake forget ephemeral machines: 176
wake licence count: 158
wake look after the pair: 178
wake look after the removal log: 581
wake look after the rollout: 1904
wake look for silent envoys: 1041
wake look for stale peers: 1869
wake push a rollback: 4
wake rebalance: 19
wake tell of moves: 34
wake tell of newcomers: 122
wake tell the head of the journal: 340
wake write marks: 4
