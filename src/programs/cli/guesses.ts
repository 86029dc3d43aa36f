/** Finds the commands that somebody may have meant by words that are no command. They are named, never run. */
import type { Command } from "commander";
import { commandIn, pathOf } from "./help.ts";
import { shortcuts } from "./tasks.ts";

type Meanings = Readonly<Record<string, readonly string[]>>;

/** Words that other tools use, and the commands for the same thing. */
const topics: Meanings = {
  "envoy machine host node agent agents client clients minion minions fleet": ["envoys"],
  "policies stacks crate crates configuration": ["config"],
  "deploy apply ship": ["config publish", "envoys push"],
  "deployment deployments rollouts canary": ["rollout"],
  "log logs journal tail": ["runs show", "events", "audit log"],
  "enroll enrol register bootstrap onboard": ["envoys token create"],
  "run sync converge": ["envoys push", "runs"],
  "report reports job jobs": ["runs"],
  "errors failed": ["runs failing"],
  "undo revert": ["config rollback", "rollout abort"],
  "plan preview": ["config render", "config publish"],
  "secret secrets vault": ["config publish"],
  lint: ["config validate"],
  versions: ["config history"],
  facts: ["envoys show"],
  "bolts servers members": ["spanner bolt"],
  cluster: ["spanner"],
  "standby failover": ["peer", "server promote"],
  "user users role roles access": ["auth token"],
  tokens: ["envoys token", "auth token"],
  "health diagnose": ["doctor"],
  "ui dashboard console": ["web"],
  "pause maintenance": ["envoys hold", "config freeze", "spanner bolt drain"],
  "signin sign-in": ["login"],
};

/** Verbs that fit many groups. Each means the first of its commands that the group has. */
const verbs: Meanings = {
  "list ls get": ["list", "log", "history", "sessions", "token list", "bolt list", "status"],
  "show describe info inspect view status": ["show", "status", "log", "list"],
  "add create new": ["create", "add", "token create", "bolt invite", "invite"],
  "remove delete rm del": ["remove", "revoke", "bolt remove", "end"],
  "check test verify": ["check", "validate", "verify"],
  "push upload": ["push", "publish"],
  "stop pause": ["halt", "hold", "freeze"],
  "resume continue unpause": ["resume", "release", "unfreeze"],
  cancel: ["abort"],
  update: ["upgrade", "publish"],
  "log logs": ["log", "history"],
};

/**
 * The commands for the `words` that follow a group. Those of the group are preferred. `looksFar` allows commands of the
 * same name in other groups, which would mislead where the word is only mistyped.
 */
export function guessed(words: readonly string[], group: Command, looksFar = true): Command[] {
  const [word, next] = words.map((one) => one.toLowerCase());
  if (word === undefined || group.commands.length === 0) return [group];
  // As in `get nodes`.
  if (group.parent === null && next !== undefined && meaningsOf(word, verbs).length > 0) {
    const turned = meantBy(next, group, true).flatMap((one) => guessed([word], one, false));
    if (turned.length > 0) return [...new Set(turned)];
  }
  const meant = meantBy(word, group, looksFar);
  const closer = meant.filter(({ commands }) => commands.length > 0 && next !== undefined);
  const inner = closer.flatMap((one) => guessed(words.slice(1), one, false));
  return [...new Set(inner.length > 0 ? inner : meant)];
}

function meantBy(word: string, group: Command, looksFar: boolean): Command[] {
  let root = group;
  while (root.parent !== null) root = root.parent;
  const short = shortcuts.get(word)?.join(" ");
  const ofTopic = commandsAt(short === undefined ? meaningsOf(word, topics) : [short], root);
  const choices = [
    commandsAt([word], group),
    ofTopic.filter((one) => group === root || pathOf(one).startsWith(`${pathOf(group)} `)),
    commandsAt(meaningsOf(word, verbs), group).slice(0, 1),
    commandsNamed(word, group),
    // As in `spanner bolt machines`.
    ofTopic.flatMap((one) => (one.parent === root ? commandsNamed(one.name(), group) : [])),
    ofTopic,
    looksFar ? commandsNamed(word, root) : [],
  ];
  return choices.find((commands) => commands.length > 0) ?? [];
}

function meaningsOf(word: string, meanings: Meanings): readonly string[] {
  return Object.entries(meanings).find(([words]) => words.split(" ").includes(word))?.[1] ?? [];
}

/** The commands at those of the paths that exist below the group. */
function commandsAt(paths: readonly string[], group: Command): Command[] {
  const found = paths.map((path) => commandIn(path.split(" "), group));
  return found.flatMap(({ command, restAt }) => (restAt < 0 && command !== group ? [command] : []));
}

/** The commands with this name anywhere below the group. */
function commandsNamed(word: string, group: Command): Command[] {
  return group.commands.flatMap((one) => (one.name() === word ? [one] : commandsNamed(word, one)));
}
