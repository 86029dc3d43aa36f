/**
 * Checks groups of ephemeral machines (P10): a bolt warns of exactly those with machines there and no token that will
 * last.
 */
import type { Finding } from "../../../src/adapters/status/finding.ts";
import { isEphemeralPattern, withoutTag } from "../../../src/core/pattern/ephemeral.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import type { Scene } from "../judge.ts";
import { groupProspects } from "./group-prospects.ts";
import type { Look } from "./look.ts";

/** A machine is on the disk, or off it, a moment before the check knows. */
const lagUs = 2_000_000;

/** The groups that a finding names. `isCut`: it counts more than it names. `hasOthers`: it names another token too. */
export function groupsIn(finding: Finding | undefined): { named: string[]; isCut: boolean; hasOthers: boolean } {
  const { says = "", count = 0 } = finding ?? {};
  const found = [...says.matchAll(/the group (\S+) has|for (\S+) expires at [^,(]+\(its group/gu)];
  const unnamed = Number(/, and (\d+) more$/u.exec(says)?.[1] ?? 0);
  const named = found.map(([, ended, ending = ""]) => withoutTag(ended ?? ending));
  return { named, isCut: unnamed > 0, hasOthers: named.length + unnamed < count };
}

export class GroupsShown {
  /** By server and group. */
  readonly #wrongSinceUs = new Map<string, number>();
  #hasGroups = false;

  onRequest({ request }: SentRequest): void {
    this.#hasGroups ||= request.type === "token-create" && isEphemeralPattern(request.pattern);
  }

  judge({ server, status, problems, environment, expect }: Look, scene: Scene): void {
    if (!this.#hasGroups || !server.isServing()) return;
    if (!environment.judgesAtRest("P10 the tokens of groups are watched")) return this.#wrongSinceUs.clear();
    const { named, isCut } = groupsIn(problems.get("enrollment tokens"));
    for (const [group, prospect] of groupProspects({ scene, server, status })) {
      const key = `${server.name} ${group}`;
      const warns = named.includes(group);
      const isRight = prospect === "no token that will last" ? warns || isCut : !warns;
      const sinceUs = this.#wrongSinceUs.get(key) ?? environment.nowUs;
      this.#wrongSinceUs.delete(key);
      if (!scene.judges("P10 a bolt knows the tokens of a group", prospect !== "unsure") || isRight) continue;
      this.#wrongSinceUs.set(key, sinceUs);
      const text = `${warns ? "warns" : "does not warn"} of the group ${group}, which has ${prospect}`;
      expect(environment.nowUs - sinceUs < lagUs, () => text);
    }
  }
}
