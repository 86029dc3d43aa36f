# The rules for ephemeral machines in a rollout, each left out or made boundless.
losses:
  no-loss-is-excused:
    bug: A lost ephemeral machine halts a rollout.
    about: cloud
    in: src/core/rooms/policy/rollouts/losses.ts
    replace: "if (own.lost * signedOff > bakesOf(own)) return false;"
    with: "return false;"
  canary-gets-no-substitute:
    bug: Nobody takes the place of a lost canary.
    about: cloud
    in: src/core/rooms/policy/rollouts/substitutes.ts
    replace: "if (machine !== undefined && isFit(scene, machine, lost)) return envoy;"
    with: ""
  nobody-waits-for-substitute:
    bug: The waves go on while a substitute bakes.
    about: cloud
    in: src/core/rooms/policy/rollouts/substitutes.ts
    replace: "return isBaking(present, scene) ? hostname : [];"
    with: "return [];"
  second-loss-is-excused:
    bug: The loss of a substitute halts nothing.
    about: cloud
    in: src/core/rooms/policy/rollouts/losses.ts
    replace: 'isUnprovedCanary(scene, watch.standsFor)) return "unexcused";'
    with: 'isUnprovedCanary(scene, watch.standsFor)) return "lost";'
  role-loses-any-number:
    bug: A role may lose any number of machines that sign off.
    about: cloud
    in: src/core/rooms/policy/rollouts/losses.ts
    replace: "if (own.lost * signedOff > bakesOf(own)) return false;"
    with: ""
  bakes-earn-nothing:
    bug: A role may lose one machine, however many have baked.
    about: cloud
    in: src/core/rooms/policy/rollouts/losses.ts
    replace: "own.lost * signedOff > bakesOf(own)"
    with: "own.lost > 0"
  vanishing-counts-as-sign-off:
    bug: Machines that do not sign off are excused as often as those that do.
    about: cloud
    in: src/core/rooms/policy/rollouts/losses.ts
    replace: "one.vanished * vanished <= bakesOf(one)"
    with: "true"
  failure-is-a-loss:
    bug: A machine that has failed is excused once it is gone.
    about: cloud
    in: src/core/rooms/policy/rollouts/losses.ts
    replace: "    becomeAway(state, watch, world.now);\n"
    with: "    becomeAway(state, watch, world.now);\n    if (\"failure\" in watch.phase && watch.phase.failure) return becomeLost(state, Object.assign(watch, { phase: { is: \"away\" } })) ?? [];\n"
  permanent-machine-is-lost:
    bug: Permanent machines are excused like ephemeral ones.
    about: days
    in: src/core/rooms/policy/rollouts/stored-watch.ts
    replace: "role: roleOf(stored),"
    with: 'role: roleOf(stored) ?? "permanent",'
first-boots:
  no-first-boot-is-tried:
    bug: Every new machine gets the base first.
    about: cloud
    in: src/core/rooms/policy/rollouts/first-boots.ts
    replace: "return hasWayBack &&"
    with: "return false &&"
  first-boot-before-a-bake:
    bug: A new machine starts on a version that has not baked in its role.
    about: cloud
    in: src/core/rooms/policy/rollouts/first-boots.ts
    replace: "if (baked === 0 ||"
    with: "if (roleOf(machine) === null ||"
  first-boot-before-its-wave:
    bug: A new machine starts on a version before its wave is open.
    about: cloud
    in: src/core/rooms/policy/rollouts/first-boots.ts
    replace: "rollout.lastWave : rollout.waveOf(hostname)"
    with: "rollout.lastWave : 0"
  all-boot-at-once:
    bug: A whole scale-out starts on a version that has set up no machine yet.
    about: cloud
    in: src/core/rooms/policy/rollouts/first-boots.ts
    replace: "(booted === 0 && boots > 0)"
    with: "false"
  first-boot-holds-nothing:
    bug: A rollout finishes while a first boot fails.
    about: cloud
    in: src/core/rooms/policy/rollouts/tally.ts
    replace: "tally.isBooting ||= isBooting;"
    with: ""
  repeats-count-as-failures:
    bug: The quick repeats of a first run use up the time that a failure may last.
    about: cloud
    in: src/core/rooms/policy/rollouts/suspects.ts
    replace: "if (isBooting && isRepeating(watch, scene))"
    with: "if (false)"
  repeats-never-end:
    bug: A first boot that keeps failing never halts.
    about: cloud
    in: src/core/rooms/policy/rollouts/suspects.ts
    replace: "if (isBooting && isRepeating(watch, scene))"
    with: "if (isBooting)"
  every-boot-failure-is-known:
    bug: Any failure of a first boot is put down to the base.
    about: cloud
    in: src/core/rooms/policy/rollouts/first-boots.ts
    replace: "known.has(id)"
    with: "true"
  no-boot-failure-is-known:
    bug: A first boot halts for what fails on the base too.
    about: cloud
    in: src/core/rooms/policy/rollouts/first-boots.ts
    replace: "known.has(id)"
    with: "false"
  failed-boot-keeps-candidate:
    bug: A machine whose first boot has failed does not get the base.
    about: cloud
    in: src/core/rooms/policy/rollouts/offer.ts
    replace: '?.firstBoot === "failed" &&'
    with: '?.firstBoot === "failed" && false &&'
