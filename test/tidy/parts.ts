/**
 * Keeps the three parts of the core apart (TI-28): the spanner, the fleet above it, and the policy above that. A room may
 * import and read only what its own part or a lower one provides.
 */
import { posix } from "node:path";
import ts from "typescript";
import { importsOf, lineOf, walk, type Source } from "./source.ts";

const folder = "src/core/rooms";

/** From the bottom up, with their folders and files in `src/core/rooms`. Any other file there is shared by all. */
export const parts = {
  spanner: ["membership", "gossip", "journal"],
  fleet: ["envoys", "query", "license", "newcomers", "former-names.ts"],
  policy: [
    "delivery",
    "policy",
    "rollouts",
    "pauses",
    "upgrades",
    "cut-off.ts",
    "policy-world.ts",
    "rollout-acts.ts",
    "stamps.ts",
  ],
  "whole bolt": ["status", "restore", "confirmation"],
} as const;

type Part = keyof typeof parts | "shared files";
const order: readonly string[] = ["shared files", ...Object.keys(parts)];

/** The interfaces of `World` and `PolicyWorld`, by the part that provides their members. */
const providers: Readonly<Record<string, Part>> = {
  SpannerViews: "spanner",
  FleetViews: "fleet",
  PolicyViews: "policy",
};

/**
 * The views that one lower room may read all the same. `World.restore` is in no part, so any room may read it. What
 * bolt/rooms.ts hands to a constructor is not checked: there `query` gets the pauses, which lists of machines show.
 */
const exceptions: Readonly<Record<string, string>> = {
  // A heartbeat announces the head of the fleet.
  fleetHead: "gossip",
  // A bolt that leaves or is removed leaves machines behind.
  machines: "membership",
};

export function partFindings(sources: readonly Source[]): string[] {
  const rooms = sources.filter(({ path }) => path.startsWith(`${folder}/`));
  const views = new Map(rooms.flatMap(viewsIn));
  return rooms.flatMap((source) => {
    const own = partOf(source.path);
    if (own === undefined) return [`TI-28 every room is in a part: ${source.path} is in none`];
    const found: string[] = [];
    const check = (line: number, what: string, part: Part | undefined): void => {
      if (part === undefined || order.indexOf(part) <= order.indexOf(own)) return;
      found.push(`TI-28 the ${own} must not use the ${part}: ${source.path}:${line} ${what}`);
    };
    for (const { target, line, isTypeOnly } of importsOf(source)) {
      if (!target.startsWith(`${folder}/`)) continue;
      check(line, `imports ${target}`, partOf(target));
      const isOtherRoom = roomOf(target) !== roomOf(source.path) && !roomOf(target).endsWith(".ts");
      if (isOtherRoom && roomOf(source.path) === "delivery" && !(isTypeOnly && roomOf(target) === "envoys"))
        found.push(`TI-28 delivery imports only types of envoys: ${source.path}:${line} imports ${target}`);
    }
    walk(source, (node) => {
      const member = memberOfWorld(node);
      if (member !== undefined && exceptions[member] !== roomOf(source.path))
        check(lineOf(source, node), `reads ${member}`, views.get(member));
    });
    return found;
  });
}

/** The folder of a room, or the name of a file beside the rooms. */
function roomOf(path: string): string {
  return posix.relative(folder, path).split("/")[0] ?? "";
}

function partOf(path: string): Part | undefined {
  const room = roomOf(path);
  const [part] = Object.entries(parts).find(([, names]) => names.some((name) => name === room)) ?? [];
  return (part as Part | undefined) ?? (room.endsWith(".ts") ? "shared files" : undefined);
}

/** The members of the interfaces in `providers`, each with its part. */
export function viewsIn(source: Source): (readonly [member: string, part: Part])[] {
  const found: (readonly [string, Part])[] = [];
  walk(source, (node) => {
    const part = ts.isInterfaceDeclaration(node) ? providers[node.name.text] : undefined;
    if (part === undefined) return;
    for (const { name } of (node as ts.InterfaceDeclaration).members) found.push([name?.getText() ?? "", part]);
  });
  return found;
}

/** The member that a node takes from a world. A world is known by its name or its declared type. */
function memberOfWorld(node: ts.Node): string | undefined {
  const isWorld = (one: ts.Node | undefined): boolean => /(?:^|[.#])world$|World\b/u.test(one?.getText() ?? "");
  if (ts.isPropertyAccessExpression(node)) return isWorld(node.expression) ? node.name.text : undefined;
  if (!ts.isBindingElement(node)) return undefined;
  const taken = node.parent.parent;
  const from = ts.isBindingElement(taken) ? [taken.propertyName] : [taken.initializer, taken.type];
  return from.some(isWorld) ? (node.propertyName ?? node.name).getText() : undefined;
}
