/** Checks what a bolt says about one machine (P2): which crates it gets and why, and what a version changed for it. */
import { sha256Hex } from "../../../src/core/kernel/digest.ts";
import { filesOf } from "../../../src/core/policy/file-source.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
import { hasSecrets } from "../../../src/core/policy/codec.ts";
import { namesUsedBy, unescapeBraces } from "../../../src/core/policy/fill.ts";
import { hidePrivateKeys } from "../../../src/core/policy/private-keys.ts";
import { notationName, shownValue } from "../../../src/core/policy/variable-value.ts";
import { declarationId } from "../../../src/core/policy/conditions/selection.ts";
import type { Hostname } from "../../../src/core/pattern/hostname.ts";
import type { PolicyAnswer } from "../../../src/core/protocol/policy.ts";
import { sampleSecret } from "../../scenario/sample-crates.ts";
import { stateOf } from "../../world/machine.ts";
import type { Audit } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { isMatch, leftOutCount, resourcesFor } from "./catalog-twin.ts";
import { peersOf } from "./timeouts.ts";
import type { Publications } from "./publications.ts";
import { explanationLimits } from "../../../src/core/policy/explanation.ts";

type AnswerOf<Type> = Extract<PolicyAnswer, { type: Type }>;

/** At the end of a run, one member is asked about one machine, or about a hostname that nobody has. */
export class Explanations implements Judge {
  readonly #scene: Scene;
  readonly #publications: Publications;

  constructor(scene: Scene, publications: Publications) {
    this.#scene = scene;
    this.#publications = publications;
  }

  audit(audit: Audit): void {
    const { envoys, turn } = this.#scene.world;
    const publications = this.#publications;
    const server = audit.members[turn % audit.members.length];
    const served = server?.status()?.policy ?? null;
    const content = publications.contentOf(served?.tree ?? null);
    if (server === undefined || served === null || content === null) return;
    const fail = (text: string | null): void => (text === null ? undefined : this.#scene.fail("P2", server, text));
    // The names of simulated machines are valid hostnames.
    const hostname = (envoys[turn % (envoys.length + 1)]?.hostname ?? "stranger.example.org").toLowerCase() as Hostname;
    const machine = { hostname, envoy: null, state: "unknown" } as const;
    const explained = audit.ask(server, { type: "config-explain", machine });
    if (explained?.type !== "policy-explained") return fail("does not say what a machine gets");
    // During a rollout it explains the base for a machine that waits for its wave.
    const isBaseless = explained.version === null && publications.isBaseLost(server, peersOf(server, audit));
    const kept = explained.waitsFor === undefined ? null : isBaseless ? [null] : publications.basesAt(server);
    const wrongs = (kept ?? [content]).map((one) => one && whyExplainedWrongly(explained, one, hostname));
    // A frozen machine is explained by the version that it keeps.
    const isLive = explained.withheld === undefined && server.status()?.policy?.tree === served.tree;
    if (isLive && !wrongs.includes(null)) fail(wrongs[0] ?? null);
    if (explained.waitsFor === undefined) {
      const listed = audit.ask(server, { type: "config-crates", hostnames: [hostname] });
      const isSame =
        listed?.type === "policy-crates" && listed.crates.join() === explained.crates.map(({ name }) => name).join();
      const now = server.status();
      if (!isSame && now?.policy?.tree === served.tree && !now.rollout)
        fail("has other crates in its inventory than it explains");
    }
    const changes = audit.ask(server, { type: "config-diff", version: served.row ?? `${served.version}`, machine });
    if (changes?.type !== "policy-changes" || changes.version.tree !== served.tree || !publications.areAllKnown())
      return;
    const { before } = changes;
    const olds =
      before === null ? [null] : [...publications.treesNumbered(before)].map((one) => publications.contentOf(one));
    if (!this.#scene.judges("P2 an earlier version is known", !(before !== null && olds.includes(null)))) return;
    const faults = olds.map((old) => whyChangesWrong(changes, old, content, hostname));
    if (!faults.includes(null)) fail(faults[0] ?? null);
  }
}

export function whyExplainedWrongly(
  answer: AnswerOf<"policy-explained">,
  policy: Policy,
  hostname: string,
): string | null {
  const wrongly = (text: string): string => `its explanation for ${hostname} ${text}`;
  if (JSON.stringify(answer).includes(sampleSecret)) return wrongly("shows a secret");
  const [first, ...later] = policy.lines.flatMap(({ match }, at) => (isMatch(match, hostname) ? at + 1 : []));
  if (answer.line?.number !== first || answer.isMatched !== (first !== undefined)) return wrongly("names another line");
  const line = policy.lines[(first ?? 0) - 1];
  if (answer.crates.map(({ name }) => name).join() !== (line?.crates ?? []).join()) return wrongly("has other crates");
  if (line === undefined) return null;
  if (answer.otherLines.map(({ number }) => number).join() !== later.slice(0, 5).join())
    return wrongly("is wrong about the later lines that match");
  const conditions = answer.crates.flatMap((crate) => crate.conditions ?? []);
  const leftOut = conditions.filter(({ state }) => state === "left-out").length;
  if (conditions.length < explanationLimits.conditions && leftOut !== leftOutCount(policy, hostname))
    return wrongly("is wrong about what conditions leave out");
  for (const { name: crateName, variables } of answer.crates) {
    const defaults = policy.crates.find((one) => one.name === crateName)?.variables ?? [];
    const values = new Map([...defaults, ...line.variables]);
    for (const [name] of defaults) {
      const told = variables.find((one) => one.name === name);
      if (told === undefined && (name.startsWith("envoy.") || answer.more > 0)) continue;
      const isShared = values.get("envoy.shared")?.split(" ").includes(name) === true;
      const from = line.variables.some(([one]) => one === name) ? "line" : isShared ? "shared" : "crate";
      if (told?.from !== from) return wrongly(`has ${name} from elsewhere`);
      const written = unescapeBraces(shownValue(values.get(name) ?? "", values.get(notationName(name))));
      if (!isShownAs(written, told.value)) return wrongly(`has another value of ${name}`);
    }
  }
  return null;
}

/** Whether a text is shown as it is, but for secrets and private keys. */
function isShownAs(written: string, shown: string): boolean {
  return shown === hidePrivateKeys(written) || shown.includes("(secret)");
}

export function whyChangesWrong(
  answer: Pick<AnswerOf<"policy-changes">, "changes" | "more" | "texts">,
  before: Policy | null,
  after: Policy,
  hostname: string,
): string | null {
  const wrongly = (text: string): string => `its diff for ${hostname} ${text}`;
  if (JSON.stringify(answer).includes(sampleSecret)) return wrongly("shows a secret");
  const old = partsFor(before, hostname);
  const next = partsFor(after, hostname);
  const truly = [...new Set([...old.keys(), ...next.keys()])].flatMap((name) => {
    if (old.get(name) === next.get(name)) return [];
    return `${!old.has(name) ? "added" : next.has(name) ? "changed" : "removed"} ${name}`;
  });
  const listed = answer.changes.flatMap(({ what, of, name }) =>
    name === "order" ? [] : `${what} ${of === "line" ? of : `${of} ${name}`}`,
  );
  const hidden = unusedValues(before === null ? [after] : [before, after]);
  const revealed = listed.map(
    (one) => hidden.map((value) => one.replaceAll("(secret)", value)).find((name) => truly.includes(name)) ?? one,
  );
  if (answer.more === 0 && revealed.sort().join() !== truly.sort().join()) return wrongly("lists other changes");
  for (const { what, of, name, after: text } of answer.texts) {
    if (what === "removed" || text === "(too much to show)\n") continue;
    const digest = filesOf(after).find(({ path }) => of === "file" && path === name)?.digest;
    if (digest !== undefined && sha256Hex(text) !== digest && !text.includes(`SHA-256 ${digest.slice(0, 10)}`))
      return wrongly(`has another content of ${name}`);
    const resource = resourcesFor(after, hostname)?.find((one) => of === "resource" && declarationId(one) === name);
    const lines = resource?.kind === "file" ? hidePrivateKeys(unescapeBraces(resource.content)).split("\n") : [];
    if (!text.includes("(secret)") && !lines.every((line) => text.includes(line)))
      return wrongly(`lacks a line of ${name}`);
  }
  return null;
}

/** A variable that a policy with secrets does not use is hidden like a secret, in both versions. */
function unusedValues(policies: readonly Policy[]): string[] {
  const variablesOf = ({ lines, crates }: Policy): (readonly [string, string])[] =>
    [...lines, ...crates].flatMap(({ variables }) => variables);
  const unused = policies.filter(hasSecrets).flatMap((policy) => {
    const used = new Set(namesUsedBy(policy.crates.flatMap(({ resources }) => resources)));
    return variablesOf(policy).flatMap(([name]) => (used.has(name) ? [] : name));
  });
  return policies.flatMap(variablesOf).flatMap(([name, value]) => (unused.includes(name) ? value : []));
}

function partsFor(policy: Policy | null, hostname: string): ReadonlyMap<string, string> {
  const line = policy?.lines.find(({ match }) => isMatch(match, hostname));
  const parts = new Map(line === undefined ? [] : [["line", `${line.match} ${line.crates.join()}`]]);
  for (const one of (policy && resourcesFor(policy, hostname)) ?? []) {
    parts.set(`resource ${declarationId(one)}`, stateOf(one));
    if ("source" in one && one.source !== undefined) parts.set(`file ${one.source.path}`, one.source.digest);
  }
  return parts;
}
