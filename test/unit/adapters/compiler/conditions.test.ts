/** `when`: what conditions mean, what a publish says about them, and what bolts and machines make of them. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { canMeet } from "../../../../src/adapters/compiler/condition-overlap.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { changingMachines } from "../../../../src/core/policy/change-groups.ts";
import { isWanted } from "../../../../src/core/policy/conditions/selection.ts";
import { sampleFacts, type Facts } from "../../../../src/core/policy/facts.ts";
import { envoyValues } from "../../../../src/core/policy/fill.ts";
import { leavingOf, mayLeave } from "../../../../src/core/policy/leaving.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";
import { resourceId } from "../../../../src/core/policy/resource.ts";
import { leftOutReport } from "../../../../src/core/rooms/policy/policy/dry-run-left-out.ts";
import { fillCatalog } from "../../../../src/programs/agent/apply-values.ts";
import { a, applyIn } from "../../../support/apply-catalog.ts";
import { remarksOnResources, sentTo, served, type Texts } from "../../../support/stacks-texts.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const web = "web1" as Hostname;
const db = "db1" as Hostname;
const on = (facts: Partial<Facts>) => envoyValues(web, { ...sampleFacts, ...facts });
const app = (text: string, lines?: string): Texts => ({
  "configcrates/app.vgo": text,
  ...(lines === undefined ? {} : { "envoys.vgo": lines }),
});

const variables =
  "variables: {tls: yes, off: 'no', port: 8080, ratio: 0.5, py: 3.10, role: web, none: [], roles: [web, db], " +
  "db: {port: 5432}, a.b: 1, own: '{{ envoy.release }}', size: 8G}\nsecrets: {pw: hunter2hunter2}\n";
/** The condition begins in line 5, column 11. */
const withCondition = (when: string): Texts =>
  app(`${variables}resources:\n  - directory: /a\n    when: ${when}\nedition: 1\n`);

describe("the meaning of a condition", () => {
  test.each<[string, boolean, Partial<Facts>?]>([
    ["true", true],
    ["false", false],
    ["tls and not off", true],
    ["none or off", false],
    ["tls or off and off", true],
    ["(tls or off) and off", false],
    ["not port == 80", true],
    ['port == "8080" and role != "db"', true],
    ["py == 3.1", false],
    ["port > 999", true],
    ["ratio > 0.4 and ratio >= -1", true],
    ['py > "3.9"', true],
    ["py < 3.10.1", true],
    ['role in roles and "port" in db and role not in none', true],
    ["db.port == 5432 and not db.missing and a.b", true],
    ["envoy.release in [12, 13]", true],
    ["envoy.release > 9", true],
    ["envoy.release > 24.4", true, { release: "24.10" }],
    ["envoy.release >= 13 or envoy.release < 13", false, { release: "unknown" }],
    ["envoy.kernel > 6.1.0-9 and envoy.kernel < 6.10", true],
    ["envoy.memory_mb >= 4096", false],
    ['role and "192.0.2.1" in envoy.addresses', false],
    ['role and "::2" in envoy.addresses', true, { addresses: "192.0.2.1 ::2" }],
    ["envoy.reboot_due", false],
    ["own == 13", true, { release: "13" }],
  ])("PO-40 %s is %s", (when, holds, facts = {}) => {
    expect(fillCatalog(sentTo(served(withCondition(when)), web), on(facts))).toHaveLength(holds ? 1 : 0);
  });
});

describe("a publish", () => {
  test.each([
    ["port = 80", "5:16", "Write =="],
    ["'tls && off'", "5:16", "Write `and`"],
    ["tls AND off", "5:15", "small letters"],
    ['"{{ tls }}"', "5:12", "without braces"],
    ["(tls or off", "5:22", "closing parenthesis"],
    ["tls is defined", "5:15", "give the variable a default"],
    ["port | int > 1", "5:16", "no filters"],
    ["role == “web”", "5:19", "straight quotes"],
    ["1 < port < 9", "5:20", "`and`, `or` or the end"],
    ["tls and prot", "5:19", "Did you mean port?"],
    ["envoy.system == debian", "5:27", "put it in quotes"],
    ["envoy.relase == 12", "5:11", "Did you mean envoy.release?"],
    ["release == 12", "5:11", "Did you mean envoy.release?"],
    ['tls and pw != ""', "5:19", "cannot use a secret"],
    ['envoy.system == "Debian"', "5:27", "small letters"],
    ['envoy.arch in ["arm64", "amd64"]', "5:35", "envoy.architecture"],
    ['envoy.release == "bookworm"', "5:28", "envoy.codename"],
    ["envoy.kernel == 6.1", "5:27", ">="],
    ["envoy.memory_mb > 4G", "5:29", "Only numbers and versions"],
    ["size > 2", "5:11", "Only numbers and versions"],
    ['envoy.codename > "bookworm"', "5:11", "Only numbers and versions"],
    ["py > 3.9", "5:11", "one order as numbers and another as versions"],
    ['roles == "web"', "5:11", "VALUE in LIST"],
    ['tls and "cloud" in envoy.kernel', "5:30", "does not search a text"],
    [`${"(".repeat(20)}tls${")".repeat(20)}`, "5:28", "nested at most"],
    [">\n      tls and\n      prot", "5:11", "at character 9 of the condition"],
  ])("PO-41 refuses %s at its place", (when, place, words) => {
    const remarks = remarksOnResources(withCondition(when));
    expect(remarks).toEqual([expect.stringContaining(words)]);
    expect(remarks[0]).toContain(`app.vgo:${place} CONFIG_INVALID`);
    expect(remarks[0]).not.toContain("hunter2");
  });

  test.each([
    ["envoy.release == 12 and envoy.release == 13", "never holds"],
    ["envoy.processors > 4 and envoy.processors < 5", "never holds"],
    ['role != "a" or role != "b"', "always holds"],
    [`'"envoy.system" == "debian"'`, "names no variable"],
    ['envoy.system == "redhat"', "No known system"],
  ])("only warns of %s in edition 1", (when, words) => {
    expect(remarksOnResources(withCondition(when))).toEqual([
      expect.stringMatching(new RegExp(`^warning .*${words}`, "u")),
    ]);
  });

  const twice = (first: string, second: string): Texts =>
    app(`${variables}resources:
  - {file: /a, content: one, when: '${first}'}
  - {file: /a, content: two, when: '${second}'}`);

  test.each([
    ["envoy.release == 12", "envoy.release == 13"],
    ["envoy.release < 13", "envoy.release >= 13"],
    ["envoy.release in [11, 12]", "envoy.release > 12 and tls"],
    ["envoy.reboot_due", "not envoy.reboot_due"],
    ['"::1" in envoy.addresses', '"::1" not in envoy.addresses'],
    ["own == 12", "own == 13"],
    ["tls", "off"],
  ])("PO-42 takes two declarations under %s and %s", (first, second) => {
    expect(remarksOnResources(twice(first, second))).toEqual([]);
  });

  test.each([
    ["envoy.release <= 13", "envoy.release >= 13"],
    ["envoy.release > 11", "envoy.release < 13"],
    ["envoy.release == 12", 'envoy.architecture == "arm64"'],
    ["tls", "envoy.reboot_due"],
  ])("PO-42 refuses a contradiction that only machines with %s and %s meet", (first, second) => {
    expect(remarksOnResources(twice(first, second))).toEqual([expect.stringContaining("no machine can meet together")]);
  });

  test("PO-42 finds the one line among many whose values make two declarations meet", () => {
    const crate = `resources:
  - {file: /a, content: one, when: envoy.release == old}
  - {file: /a, content: two, when: envoy.release == 13}`;
    const lines = (...olds: number[]): string =>
      olds.map((old, at) => `- {match: h${at}, crates: [app], variables: {old: ${old}}}`).join("\n");
    expect(remarksOnResources(app(crate, lines(11, 12)))).toEqual([]);
    expect(remarksOnResources(app(crate, lines(11, 12, 13)))).toEqual([expect.stringContaining("contradicts file /a")]);
  });

  test("PO-42 never calls two conditions exclusive that a machine meets together", async () => {
    const releases = ["9", "11", "12", "12.1", "012", "13", "24.04", "24.10", "unknown"];
    const operator = fc.constantFrom("==", "!=", "<", "<=", ">", ">=");
    const simple = fc.oneof(
      fc.tuple(operator, fc.constantFrom("12", "13", "24.04")).map((parts) => `envoy.release ${parts.join(" ")}`),
      fc.tuple(operator, fc.constantFrom("2", "3", "2.5")).map((parts) => `envoy.processors ${parts.join(" ")}`),
      fc.constantFrom("envoy.reboot_due", "envoy.release in [11, 12]", "envoy.release > envoy.processors"),
    );
    const when = fc
      .tuple(simple, fc.constantFrom("and", "or", "and not"), simple, fc.constantFrom("", "not "))
      .map(([left, joint, right, not]) => ({ when: `${not}(${left} ${joint} ${right})` }));
    const machines = releases.flatMap((release) =>
      ["1", "2", "3", "16"].flatMap((processors) =>
        ["true", "false"].map((due) => new Map(Object.entries(on({ release, processors, reboot_due: due })))),
      ),
    );
    await fc.assert(
      fc.property(when, when, (first, second) => {
        const meets = machines.some((one) => [first, second].every((own) => isWanted(own, (name) => one.get(name))));
        return !meets || canMeet(first, second);
      }),
      { numRuns: 300 },
    );
  });

  test("finds a ring through declarations that differ", () => {
    const crate = `resources:
  - {file: /a, content: one, when: envoy.release == 12, depends_on: [package curl]}
  - {file: /a, content: two, when: envoy.release == 13}
  - {package: curl, depends_on: [file /a]}`;
    expect(remarksOnResources(app(crate))).toEqual([expect.stringContaining("file /a -> package curl -> file /a")]);
  });
});

describe("bolts and machines", () => {
  const crate = `variables: {tls: false}
resources:
  - {file: /key, content: "{{ key }}", when: tls and envoy.release >= 12, notify: [command reload]}
  - {file: /list, content: "{% for one in tls %}{% endfor %}", template: true, when: tls}
  - {file: /site, content: twelve, when: envoy.release == 12, depends_on: [file /key]}
  - {file: /site, content: thirteen, when: envoy.release == 13, notify: [command reload]}
  - {command: reload, run: "true", refresh_only: true, when: envoy.release == 12}`;
  const lines = `- {match: "web*", crates: [app], variables: {tls: true}, secrets: {key: hunter2hunter2}}
- {match: "*", crates: [app]}`;

  test("PO-43 a machine is sent nothing of a resource that its variables leave out", () => {
    const live = served(app(crate, lines));
    expect([live.level, served(app(`edition: 1\n${crate}`, lines)).level]).toEqual([6, 5]);
    expect(sentTo(live, db).map(resourceId)).toEqual(["file /site", "file /site", "command reload"]);
    expect(JSON.stringify(sentTo(live, web))).toContain("hunter2");
    expect(leftOutReport(live, db)?.outcomes[0]).toEqual({
      id: "file /key",
      result: "skipped",
      detail: "left out, since this does not hold: tls and envoy.release >= 12 (tls is false)",
    });
  });

  test("PO-43 a bolt gives a source only to machines whose variables keep its resource", () => {
    const source = { path: "files/a", digest: "a".repeat(64), size: 1 };
    const resources = [a("file", { source, when: "tls", whenValues: ["tls={{ tls }}"] })];
    const own = (match: string, tls: string) => ({ match, crates: ["app"], variables: [["tls", tls] as const] });
    const policy = { crates: [{ name: "app", variables: [], resources }], sources: [] };
    const live = new LivePolicy({ ...policy, lines: [own("web1", "on"), own("db1", "off")] }, 1, "");
    expect([web, db].map((hostname) => live.givesFile(hostname, source.digest))).toEqual([true, false]);
  });

  test("PO-44 each machine applies its own declaration, and relations to what is left out fall away", async () => {
    const catalog = sentTo(served(app(crate, lines)), db);
    for (const [release, content] of Object.entries({ 12: "twelve", 13: "thirteen" })) {
      const root = tempFolder();
      const options = { values: on({ release }) };
      const dry = await applyIn(root, catalog, { ...options, dryRun: true });
      expect(dry.outcomes.find(({ result }) => result === "skipped")?.detail).toContain(`envoy.release is ${release}`);
      const first = await applyIn(root, catalog, options);
      expect(first).toMatchObject({ error: null, counts: { changed: 1, failed: 0, skipped: 0 } });
      expect(readdirSync(root)).toEqual(["site"]);
      expect(readFileSync(join(root, "site"), "utf8")).toEqual(content);
      expect((await applyIn(root, catalog, options)).counts.changed).toBe(0);
    }
  });

  test("a machine applies nothing of a catalog with a condition that it cannot decide", async () => {
    const { error } = await applyIn(tempFolder(), [a("directory"), a("file", { when: "envoy.future" })]);
    expect(error).toContain("CATALOG_BAD");
  });

  test("a publish names what leaves, and counts only the machines whose resources change", () => {
    const version = (isOn: boolean, content: string): LivePolicy =>
      served(
        app(
          `variables: {on: ${isOn}}\nresources: [{file: /a, content: ${content}, when: on}]`,
          "- {match: web1, crates: [app]}\n- {match: db1, crates: [app], variables: {on: false}}",
        ),
      );
    const before = version(true, "one");
    const off = version(false, "one").policy;
    expect(mayLeave(before.policy, off)).toBe(true);
    const { stays } = leavingOf(before, off, new Map([web, db].map((one) => [one, true])));
    expect(stays.resources).toMatchObject([{ resource: "file /a", machines: 1 }]);
    const changing = changingMachines([{ policy: before.policy, hostnames: [web, db] }], version(true, "two").policy);
    expect(changing.groups).toMatchObject([{ hostnames: [web], changes: ["changed file /a"] }]);
  });
});
