/** The section `peers` of server.yaml: its keys, and the checks that involve several of them. */
import { z } from "zod";
import type { PeerSettings } from "../../core/protocol/pair.ts";
import { rowLimits } from "../../core/roster/row.ts";
import { size } from "../yaml/amounts.ts";
import type { Path, Problem } from "../yaml/problem.ts";
import type { YamlFile } from "../yaml/read-yaml.ts";
import { textMatching } from "./value-types.ts";

const peerName = textMatching(
  /^(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?|[0-9a-f]{64})$/,
  "This is no server's name or key. A name is in lower case and has no domain: east-2 for east-2.example.com.",
);

export const peersSection = z.strictObject({
  standby: peerName.optional().describe("The server (name or key) that keeps a copy of this one and can take over."),
  standby_of: z
    .array(peerName)
    .max(rowLimits.primaries)
    .default([])
    .describe("The servers (name or key) that this one stands by for."),
  sync: z.enum(["none", "one"]).default("none").describe("one: acknowledge a write only once the standby has it too."),
  journal: size({ minBytes: 65_536, maxBytes: 2 ** 34 })
    .prefault("64MiB")
    .describe("Writes kept for a standby that is away; beyond that it gets a whole new copy."),
});

type Section = z.output<typeof peersSection>;

export function peerSettingsOf({ standby, standby_of: standbyOf, sync, journal }: Section): PeerSettings {
  return { standby: standby ?? null, standbyOf, sync, journalBytes: journal };
}

export function peersProblems(
  { value: { peers }, problemAt }: YamlFile<{ readonly peers: Section }>,
  ownName: string,
): Problem[] {
  const problems: Problem[] = [];
  const add = (path: Path, value: string, message: string): void =>
    void problems.push(problemAt(["peers", ...path], { message, value }));
  const itself = "This is the name of this server itself; the two need different names, by hostname or spanner.name.";
  if (peers.standby === ownName) add(["standby"], ownName, itself);
  for (const [at, name] of peers.standby_of.entries()) {
    if (name === ownName) add(["standby_of", at], name, itself);
    else if (peers.standby_of.indexOf(name) < at) add(["standby_of", at], name, "This server is listed twice.");
  }
  if (peers.sync === "one" && peers.standby === undefined)
    add(["sync"], "one", "This server names no standby to wait for; sync belongs beside peers.standby on the primary.");
  return problems;
}
