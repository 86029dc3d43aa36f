/** Planted bugs that random scenarios seldom reach, each with a written scenario and the oracle that finds it there. */

export const catchingScenarios = [
  ["start-waits-for-dead-bolts", "standby/restart-after-promotion", "P2"],
  ["sb-1-serves-from-copy", "standby/disk-lost", "I16"],
  ["rebalance-gives-up-on-refusal", "fleet/rebalance-target-away", "P2"],
  ["refused-move-never-tried-again", "fleet/rebalance-target-away", "P2"],
  ["guard-blames-old-sickness", "rollouts/guard-sick-before", "R4"],
  ["bake-of-wave-ignored", "rollouts/own-bake", "R1"],
  ["audit-misses-freezes-by-pattern", "freezes/short-beside-long", "P9"],
  ["pause-outlasts-its-end", "freezes/short-beside-long", "P2"],
  ["restored-folder-one-version-behind", "policy/restored-folder", "P2"],
  ["bound-invite-dies-with-minter", "admission/invite-outlives-minter", "P6"],
  ["offered-removal-not-stored", "removals/missed-while-off", "P2"],
  ["missed-removals-not-fetched", "removals/missed-while-off", "P2"],
  ["start-waits-too-long", "removals/missed-while-off", "P2"],
  ["rename-use-not-logged", "removals/rename-spends-a-token", "P2"],
  ["start-does-not-wait", "removals/restored-writer", "P2"],
  ["removal-names-all-as-missing", "removals/restored-writer", "P2"],
  ["pin-skips-successor", "found/membership/pins-of-a-bolt-removed-after-its-leave", "I7"],
  ["restored-halts-nothing", "rollouts/restored-bolt-halts", "R1"],
  ["not-of-a-fact-is-true", "policy/conditions-on-facts", "P3"],
  ["restored-server-founds", "restores/founding-is-refused", "P2"],
] as const;
