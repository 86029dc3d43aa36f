/** What a bolt publishes and serves when authors sign, and when others publish too. */
import { expect, test } from "vitest";
import { releaseBytes, treeHash } from "../../../../../../src/core/authors/release.ts";
import { servedRelease } from "../../../../../../src/core/authors/served-release.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import { policyDigest } from "../../../../../../src/core/policy/live.ts";
import type { Policy } from "../../../../../../src/core/policy/policy.ts";
import type { PublishOptions } from "../../../../../../src/core/protocol/policy.ts";
import { savedBase } from "../../../../../../src/core/rooms/policy/policy/stacks-base.ts";
import {
  anna,
  bob,
  eve,
  firstList,
  listOf,
  policySaying,
  released,
  signed,
  spare,
  web1,
} from "../../../../../support/authors.ts";
import { Harness } from "../../../../../support/harness.ts";
import { keyOf } from "../../../../../support/toy-signatures.ts";
import { codeOf, found, invite, joinRequest } from "../../../../../support/harness-membership.ts";

/** Bolt b; the test plays a, which checks nothing. */
class Spanner {
  readonly harness = new Harness("a", "b");
  readonly bolt = this.harness.bolt("b", {}, this.harness.script.rows);
  readonly #bytes = new Map<string, Uint8Array>();

  constructor() {
    this.harness.responders.set(keyOf("a"), ({ request, end }) => {
      const bytes = request.type === "policy-page" ? this.#bytes.get(request.tree) : undefined;
      if (bytes === undefined) end({ ok: false, why: "late", perhapsDone: false });
      else end({ ok: true, reply: { type: "policy-page", bytes, length: bytes.length } });
    });
    this.bolt.linked(keyOf("a"), true);
  }

  /** a publishes; what b serves then. */
  hear(policy: Policy): string | undefined {
    const bytes = encodePolicy(policy);
    const tree = policyDigest(bytes);
    const version = this.#bytes.set(tree, bytes).size;
    this.bolt.receiveRows([this.harness.script.write("a", { kind: "policy", version, tree, comment: "" })]);
    this.harness.settle();
    return this.says();
  }

  says(): string | undefined {
    const first = this.bolt.machine.policy?.policy.crates[0]?.resources[0];
    return first?.kind === "file" ? first.content.slice(3) : undefined;
  }

  publish(policy: Policy, options: Partial<PublishOptions> = {}): string {
    const answer = this.bolt.execute({
      type: "config-publish",
      policy: encodePolicy(policy),
      comment: "",
      dryRun: false,
      ...options,
    });
    return answer.type === "refused" ? answer.refusal.code : answer.type;
  }

  states(): unknown {
    const answer = this.bolt.execute({ type: "config-history" });
    return answer.type === "policy-history" ? answer.versions.map(({ signatures }) => signatures?.state) : answer;
  }
}

// Bolts decide when a wave begins, so a stolen bolt can rush even a signed version through its waves.
test("AU-4 AU-15 T13 a bolt serves the highest release of its own authors, whatever rows come later", () => {
  const spanner = new Spanner();
  const ours = listOf([firstList], [anna, bob]);
  const theirs = listOf([firstList], [anna, eve]);
  const lists = [firstList, ours];
  const others = [policySaying("plain"), released(4, { lists }), released(6, { lists, by: [] })];
  others.push(released(7, { lists: [firstList, theirs] }), released(8, { lists: [listOf([], [anna, spare])] }));
  for (const policy of [released(5, { lists }), ...others]) expect(spanner.hear(policy)).toBe("5");
  expect(spanner.states()).toEqual(["signed", "unsigned", "signed", "waiting", "beside", "foreign"]);
  spanner.bolt.restart();
  expect(spanner.says()).toBe("5");
  spanner.bolt.linked(keyOf("a"), true);
  expect(spanner.hear(released(1, { lists: [...lists, theirs, listOf([ours, theirs], [anna, bob])] }))).toBe("1");
});

test("AU-15 signatures on another policy, and a line with another hash, are served to nobody", () => {
  const spanner = new Spanner();
  const good = released(1);
  spanner.hear(good);
  expect(spanner.hear({ ...policySaying("other"), signing: good.signing })).toBe("1");
  spanner.hear({ ...policySaying("other"), signing: released(9).signing });
  spanner.bolt.restart();
  spanner.bolt.linked(keyOf("a"), true);
  expect(servedRelease(spanner.bolt.machine.policy)?.fits(web1)).toBe(true);
  const bytes = releaseBytes({ list: firstList.hash, number: 2 }, treeHash(good.signing.salt, good), [
    { match: "web*", hash: "0".repeat(64) },
  ]);
  spanner.hear({ ...good, signing: { ...good.signing, release: signed(bytes, "vigo-release", [anna]) } });
  expect(servedRelease(spanner.bolt.machine.policy)?.fits(web1)).toBe(false);
});

test("AU-15 AU-17 what no machine would take is refused, until authors sign that they are off", () => {
  const spanner = new Spanner();
  expect(spanner.publish(released(5), { sent: "release" })).toBe("AUTHORS_OFF");
  expect(spanner.publish(released(5), { sent: "first" })).toBe("published");
  expect(spanner.publish(policySaying("plain"))).toBe("AUTHOR_NEEDED");
  expect(spanner.publish(released(6, { by: [eve] }), { sent: "release" })).toBe("AUTHOR_NEEDED");
  expect(spanner.publish(released(6, { lists: [listOf([], [anna, eve])] }), { sent: "first" })).toBe("AUTHOR_NEEDED");
  expect(spanner.publish(released(4), { sent: "release" })).toBe("PLAN_CHANGED");
  const proposed = Array.from({ length: 9 }, () => spanner.publish(released(6, { by: [] }), { sent: "proposal" }));
  expect([...proposed.slice(-2), spanner.says()]).toEqual(["published", "TOO_MANY_PROPOSALS", "5"]);
  spanner.publish(released(5, { lists: [firstList, listOf([firstList], [], [anna], 0)] }), { sent: "release" });
  expect(spanner.publish(policySaying("plain"))).toBe("published");
  expect(spanner.says()).toBe("plain");
  expect(spanner.bolt.machine.policy?.policy.signing?.lists).toHaveLength(2);
  spanner.bolt.execute({ type: "config-rollback", version: "1", comment: "", dryRun: false });
  expect({ says: spanner.says(), release: spanner.bolt.machine.policy?.policy.signing?.release }).toEqual({
    says: "5",
    release: null,
  });
});

test("PO-25 a publish of other files, or over another version, than were shown is refused", () => {
  const spanner = new Spanner();
  const shown = { tree: policyDigest(encodePolicy(policySaying("shown"))), after: "" };
  expect(spanner.publish(policySaying("saved since"), shown)).toBe("PLAN_CHANGED");
  spanner.hear(policySaying("meanwhile"));
  expect(spanner.publish(policySaying("shown"), shown)).toBe("PLAN_CHANGED");
  expect(spanner.publish(policySaying("shown"), { ...shown, after: spanner.bolt.machine.policy?.digest })).toBe(
    "published",
  );
});

test("PO-27 what was published elsewhere is undone only by force, also after a restart; an upgrade passes", () => {
  const spanner = new Spanner();
  const publish = (says: string, stacks: "checked" | "forced" = "checked"): string =>
    spanner.publish(policySaying(says), { stacks });
  spanner.hear(policySaying("theirs"));
  spanner.bolt.restart();
  expect(publish("a")).toBe("STACKS_BEHIND");
  expect(publish("a", "forced")).toBe("published");
  expect(publish("b")).toBe("published");
  spanner.bolt.restart();
  expect(publish("c")).toBe("published");
  spanner.hear(policySaying("theirs, from the other side of a split"));
  expect(publish("d")).toBe("POLICY_CONFLICT");
  expect(savedBase({ ...spanner.bolt.disk.saved(), settings: new Map() })).toBeNull();
});

test("a server with authors joins no other spanner, and keeps them in one that it founds", () => {
  const harness = new Harness();
  const east = harness.bolt("east", { mode: "standalone" });
  const west = found(harness, "west");
  harness.settle();
  const order = { type: "config-publish", comment: "", dryRun: false } as const;
  east.execute({ ...order, policy: encodePolicy(released(1)), sent: "first" });
  east.config = { ...east.config, mode: "spanner" };
  east.restart();
  expect(codeOf(east.execute(joinRequest(invite(west), west)))).toBe("AUTHORS_ON");
  east.execute({ type: "init", dryRun: false });
  expect(east.roster.view().policies).toMatchObject([{ tree: east.machine.policy?.digest }]);
  expect(codeOf(east.execute({ ...order, policy: encodePolicy(policySaying("plain")) }))).toBe("AUTHOR_NEEDED");
});
