/** A publish does not go back where git cannot tell: to a former secret, or behind a version without a commit. */
import { describe, expect, test } from "vitest";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import type { Policy } from "../../../../../../src/core/policy/policy.ts";
import type { AdminRequest } from "../../../../../../src/core/protocol/admin.ts";
import type { PublishOptions } from "../../../../../../src/core/protocol/policy.ts";
import { joinComment } from "../../../../../../src/core/protocol/version-comment.ts";
import { a } from "../../../../../support/apply-catalog.ts";
import { released } from "../../../../../support/authors.ts";
import { testFile } from "../../../../../support/file-sources.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { served } from "../../../../../support/stacks-texts.ts";

type Options = Partial<PublishOptions>;

const committed = { comment: joinComment("", "c".repeat(40)) };
const despite = { despite: ["CHANGE_UNDONE"] } as const;

interface Folder {
  readonly pw?: string;
  readonly ssh?: string;
  readonly motd?: string;
  readonly crate?: string;
  readonly uses?: string;
}

function folder({ pw, ssh = "yes", motd = "hello", crate = "app", uses = "{{ pw }}" }: Folder): Policy {
  const db = pw === undefined ? "" : `{file: /db, content: "${uses}", mode: "0600"}, `;
  return served({
    "envoys.vgo": `- {match: "*", crates: [${crate}]}`,
    [`configcrates/${crate}.vgo`]: `edition: 2\nresources: [${db}{file: /ssh, content: "${ssh}"}, {file: /motd, content: "${motd}"}]`,
    ...(pw !== undefined && { "secrets/db.vgo": `pw: ${pw}` }),
  }).policy;
}

function publishOf(policy: Policy, options: Options = {}): AdminRequest {
  const usual = { comment: "", dryRun: false, stacks: "checked" } as const;
  return { type: "config-publish", policy: encodePolicy(policy), ...usual, ...options };
}

/** "published", or else the code and what it lists. */
function publish(bolt: HarnessBolt, what: Folder | Policy, options: Options = {}): string {
  const answer = bolt.execute(publishOf("lines" in what ? what : folder(what), options));
  return answer.type === "refused" ? [answer.refusal.code, ...(answer.refusal.details ?? [])].join("; ") : answer.type;
}

function rollBack(bolt: HarnessBolt, to: number): string {
  return bolt.execute({ type: "config-rollback", version: String(to), comment: "", dryRun: false }).type;
}

const undone = (name: string, version: number): string =>
  `CHANGE_UNDONE; goes back: ${name} (changed in version ${version})`;

describe.each([
  ["a standalone server", { mode: "standalone" }],
  ["a member with large policies", { tiny: ["policy-page"] }],
] as const)("at %s", (_, config) => {
  function after(...versions: readonly (Folder | Policy)[]): HarnessBolt {
    const harness = "mode" in config ? new Harness() : new Harness("east");
    const bolt = harness.bolt("east", config);
    harness.settle();
    for (const one of versions) expect(publish(bolt, one)).toBe("published");
    return bolt;
  }

  test("PO-124 a former secret is refused from any folder, and named without its value, until that is waived", () => {
    const bolt = after({ pw: "leaked" }, { pw: "fresh" }, { pw: "newest" }, { pw: "newest", motd: "hi" });
    bolt.restart();
    expect(publish(bolt, { pw: "leaked" })).toBe(undone("secret pw", 2));
    expect(publish(bolt, { pw: "fresh", motd: "hi" }, { ...committed, isRemote: true })).toBe(undone("secret pw", 3));
    const shown = bolt.execute(publishOf(folder({ pw: "leaked" }), { dryRun: true }));
    expect(shown).toMatchObject({ preview: { refusal: { code: "CHANGE_UNDONE" } } });
    expect(JSON.stringify(shown)).not.toMatch(/leaked|fresh|newest/u);
    expect(publish(bolt, { pw: "leaked" }, despite)).toBe("published");
    expect(publish(bolt, { pw: "leaked", motd: "on" })).toBe("published");
    expect(publish(bolt, { pw: "fresh" }, { stacks: "forced" })).toBe("published");
  });

  test.each<[string, Folder[], Folder]>([
    ["in a renamed crate", [{ pw: "old" }, { pw: "new" }], { pw: "old", crate: "other" }],
    ["whose crate was renamed with it", [{ pw: "old" }, { pw: "new", crate: "other" }], { pw: "old", crate: "other" }],
    ["that was out of use since", [{ pw: "old" }, { pw: "new" }, {}], { pw: "old" }],
    ["that was out of use between", [{ pw: "old" }, {}, { pw: "new" }], { pw: "old" }],
    [
      "behind a filter",
      ["old", "new"].map((pw) => ({ pw, uses: "{{ pw | upcase }}" })),
      { pw: "old", uses: "{{ pw | upcase }}" },
    ],
  ])("PO-124 a former secret %s is refused", (_title, versions, next) => {
    expect(publish(after(...versions), next)).toBe(undone("secret pw", 2));
  });

  test("PO-124 a secret that was only taken out may come back, and so may any other change without git", () => {
    const bolt = after({ pw: "same" }, { ssh: "no" });
    expect(publish(bolt, { pw: "same" })).toBe("published");
  });

  test("PO-124 each line has its own value of a secret", () => {
    const lines = (values: Readonly<Record<string, string>>): Policy =>
      served({
        "envoys.vgo": Object.entries(values)
          .map(([host, pw]) => `- {match: ${host}, crates: [app], secrets: {pw: ${pw}}}`)
          .join("\n"),
        "configcrates/app.vgo": 'edition: 2\nresources: [{file: /db, content: "{{ pw }}", mode: "0600"}]',
      }).policy;
    const bolt = after(lines({ a: "old", b: "old", c: "own" }), lines({ a: "new", b: "old" }));
    expect(publish(bolt, lines({ a: "old", b: "old" }))).toBe(undone("secret pw", 2));
    expect(publish(bolt, lines({ a: "new", b: "old", c: "own", d: "old" }))).toBe("published");
  });

  test("PO-124 PO-125 a rollback is never refused, and what it has withdrawn is no reason to refuse the fix", () => {
    const bolt = after({ pw: "old" }, { pw: "new", ssh: "no" });
    expect(rollBack(bolt, 1)).toBe("published");
    expect(publish(bolt, { pw: "old", motd: "fixed" }, committed)).toBe("published");
    expect(publish(bolt, { pw: "new", motd: "fixed" }, { reinstates: [2] })).toBe("published");
    expect(publish(bolt, { pw: "old", motd: "stale" })).toBe(undone("secret pw", 5));
  });

  test("PO-125 a checkout, clean or not, undoes no version without a commit until one with a commit follows", () => {
    const bolt = after({}, { ssh: "no" }, { ssh: "no", motd: "hi" }, { ssh: "never", motd: "hi" });
    expect(publish(bolt, { ssh: "no", motd: "own" }, committed)).toBe(undone("crate app: file /ssh", 4));
    expect(publish(bolt, { ssh: "yes" }, { afterVersion: 4 })).toBe(
      `${undone("crate app: file /motd", 3)}; goes back: crate app: file /ssh (changed in version 2)`,
    );
    expect(publish(bolt, { ssh: "never", motd: "own" }, committed)).toBe("published");
    expect(publish(bolt, {}, committed)).toBe("published");
  });

  test("PO-125 what a later version has taken back already is not undone again", () => {
    const bolt = after({}, { ssh: "no" }, {});
    expect(publish(bolt, { motd: "own" }, committed)).toBe("published");
  });

  test("PO-125 an edit beside an uncommitted line of a file in files/ does not hide that it is missing", () => {
    const bolt = after();
    const publishFile = (text: string, options: Options): string => {
      const { source, bytes } = testFile("app.conf", text);
      bolt.disk.files.stacks.set(source.path, bytes);
      const crates = [{ name: "web", variables: [], resources: [a("file", { path: "/app.conf", source })] }];
      return publish(bolt, { lines: [{ match: "*", crates: ["web"], variables: [] }], crates, sources: [] }, options);
    };
    publishFile("one\nopen\n", committed);
    publishFile("one\nclosed\n", {});
    expect(publishFile("two\nopen\n", committed)).toBe(undone("crate web: file /app.conf", 2));
    expect(publishFile("two\nclosed\n", committed)).toBe("published");
  });
});

test("PO-124 a merge may take the secret of a rival, and not the one that both sides began with", () => {
  const harness = new Harness("east", "west");
  const east = harness.bolt("east");
  const west = harness.bolt("west");
  harness.link();
  publish(east, { pw: "first" });
  harness.run(1_000);
  harness.setLink(east, west, false);
  const unlinked = (bolt: HarnessBolt, what: Folder): void => {
    bolt.ask(publishOf(folder(what), { stacks: "forced" }));
    harness.settle();
  };
  harness.carries = () => false;
  unlinked(west, { pw: "western" });
  for (const motd of ["a", "b", "c"]) unlinked(east, { pw: "eastern", motd });
  harness.carries = () => true;
  harness.link();
  harness.gossip();
  harness.run(5_000);
  expect(east.machine.policy?.version).toBe(4);
  const refusalOf = (pw: string): unknown => {
    const answer = east.execute(
      publishOf(folder({ pw, motd: "c" }), { dryRun: true, despite: ["POLICY_CONFLICT"], ...committed }),
    );
    return answer.type === "published" ? answer.preview?.refusal?.code : answer;
  };
  expect([refusalOf("western"), refusalOf("first")]).toEqual([undefined, "CHANGE_UNDONE"]);
});

test("PO-124 a signed release is refused, also when it completes a proposal, and a signed rollback is not", () => {
  const bolt = new Harness("east").bolt("east");
  const release = (number: number, pw: string, options: Options): string =>
    publish(bolt, released(number, { policy: folder({ pw }) }), { sent: "release", ...options });
  expect([release(1, "old", { sent: "first" }), release(2, "new", {})]).toEqual(["published", "published"]);
  expect(release(3, "old", {})).toBe(undone("secret pw", 2));
  expect(release(3, "old", { stacks: undefined })).toBe(undone("secret pw", 2));
  expect(release(3, "old", { stacks: undefined, rollback: { to: 1, push: true } })).toBe("published");
});

test("a publish loads no old version unless a secret changes, or a checkout follows a version without a commit", () => {
  const harness = new Harness("east");
  const bolt = harness.bolt("east");
  const steps = (what: Folder, options: Options): number => {
    bolt.ask(publishOf(folder(what), { dryRun: true, ...options }));
    let count = 0;
    for (let next = harness.pending[0]; next !== undefined; next = harness.pending[0], count++) harness.perform(next);
    return count;
  };
  for (const motd of ["a", "b", "c", "d"]) publish(bolt, { pw: "same", motd }, motd === "d" ? {} : committed);
  const counts = [steps({ pw: "same" }, {}), steps({ pw: "same" }, committed), steps({ pw: "other" }, {})];
  expect(counts).toEqual([0, 2, 4]);
});
