/** The rules of a strict catalog, from a crate's YAML to a root. Without the mark, the same catalog works as before. */
import { createHash, generateKeyPairSync } from "node:crypto";
import { chmodSync, existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { readOrThrow } from "../../../../src/core/kernel/bytes.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { changedTexts } from "../../../../src/core/policy/changed-texts.ts";
import { decodePolicy, encodePolicy } from "../../../../src/core/policy/codec.ts";
import { sampleFacts } from "../../../../src/core/policy/facts.ts";
import { envoyValues } from "../../../../src/core/policy/fill.ts";
import { catalogResources } from "../../../../src/core/policy/live.ts";
import { machineChanges } from "../../../../src/core/policy/machine-changes.ts";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { secrecyOf } from "../../../../src/core/policy/secrecy.ts";
import { strictMark, withoutMark } from "../../../../src/core/policy/strict-mark.ts";
import { createProgramRunner, type RunProgram } from "../../../../src/programs/agent/resources/commands/program.ts";
import { Catalogs, SimMachine } from "../../../../sim/world/machine.ts";
import { Harms } from "../../../../sim/world/harms.ts";
import { Loop } from "../../../../sim/loop/loop.ts";
import { a, applyIn } from "../../../support/apply-catalog.ts";
import { CrateMachine, keeping, reverting } from "../../../support/crate-machine.ts";
import { remarksOn, served } from "../../../support/stacks-texts.ts";

const key = String(generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }));
const textsOf = (resources: string, head = ""): Record<string, string> => ({
  "configcrates/app.vgo": `${head}\nsecrets: {pw: horse-battery}\nresources: [${resources}]\n`,
});

function catalogOf(resources: string, head?: string): readonly Resource[] {
  const { policy } = served(textsOf(resources, head));
  return policy.lines.flatMap((line) => catalogResources(policy, line));
}

function machineWith(content: string, mode = 0o644): CrateMachine {
  const machine = new CrateMachine({ f: content });
  chmodSync(join(machine.root, "f"), mode);
  return machine;
}

const modeOf = ({ root }: CrateMachine): number => statSync(join(root, "f")).mode & 0o777;

describe("a secret in a file without a mode", () => {
  const line = '{line: "PW={{ pw }}", in: /f, replaces: PW=}';

  test.each([
    ['{file: /f, content: "{{ pw }}"}'],
    ['{file: /f, template: true, content: "{{ pw | upcase }}"}'],
    ['{file: /f, content: "{{ item }}", each: ["{{ pw }}"]}'],
    ['{file: /f, content: "{{ pw }}", check: "test -s %s"}'],
    [`{file: /f, content: ${JSON.stringify(key)}}`],
    ['{file: /f, content: "{{ tls }}"}', `variables: {tls: ${JSON.stringify(key)}}`],
    [`{line: "PrivateKey = ${"A".repeat(43)}=", in: /f}`],
    [line],
  ])(
    "SC-20 %s fails where others can read the file, and not where only its group can",
    async (resource, head?: string) => {
      const catalog = catalogOf(resource, head);
      const open = machineWith("old\n");
      expect(await open.thrice(catalog)).toEqual(Array(3).fill("failed MODE_NEEDED"));
      expect([open.read("f"), modeOf(open)]).toEqual(["old\n", 0o644]);
      expect(await open.run(withoutMark(catalog))).toBe("changed");
      expect(await open.run(catalog), "a file that is exposed already").toBe("failed MODE_NEEDED");
      const closed = machineWith("old\n", 0o640);
      expect(await closed.thrice(catalog)).toEqual(["changed", "changed", "ok"]);
      expect(modeOf(closed)).toBe(0o640);
    },
  );

  test("a private key fails also from a source or a URL", async () => {
    const digest = createHash("sha256").update(key).digest("hex");
    const sourced = [strictMark, a("file", { path: "/f", source: { path: "files/k", digest, size: key.length } })];
    const machine = machineWith("old\n");
    const download = (): Promise<Uint8Array> => Promise.resolve(Buffer.from(key));
    expect(await machine.run(sourced, { download })).toBe("failed MODE_NEEDED");
    expect(machine.read("f")).toBe("old\n");
    const fetched = [strictMark, a("file", { path: "/f", url: "http://127.0.0.1:9/k", sha256: digest })];
    for (const catalog of [sourced, fetched]) expect(await machineWith(key).run(catalog)).toBe("failed MODE_NEEDED");
  });

  test.each([
    ['{file: /f, content: "{{ pw }}", mode: "0644"}', "changed", 0o644],
    [`${line}, {file: /f, mode: "0644"}`, "ok, changed", 0o644],
    [`${line}, {file: /f, mode: "0600"}`, "changed, changed", 0o600],
    [`${line}, {file: /f, mode: "0600", depends_on: ["line /f: PW="]}`, "changed, ok", 0o600],
    [`${line}, {file: /f, content: x, once: true, mode: "0640"}`, "changed, changed", 0o640],
    [
      '{line: "PW={{ pw }}", in: /f, replaces: old, ensure: absent}, {file: /g, content: "{{ pw }}"}',
      "changed, changed",
      0o644,
    ],
  ])("%s has the mode that it gives", async (resources, results, mode) => {
    const machine = machineWith("old\n");
    expect((await machine.thrice(catalogOf(resources))).slice(0, 2)).toEqual([results, results]);
    expect(modeOf(machine)).toBe(mode);
  });

  test.each(["{line: LANG=C, in: /f}", "{file: /f, content: x, once: true}", "{file: /f, if_missing: create}"])(
    "%s makes a private file for a secret that follows",
    async (first) => {
      const machine = new CrateMachine();
      expect(await machine.thrice(catalogOf(`${first}, ${line}`))).not.toContainEqual(
        expect.stringContaining("failed"),
      );
      expect(modeOf(machine)).toBe(0o600);
    },
  );

  test("the guard takes the secret back together with the mode", async () => {
    const machine = machineWith("old\n");
    await machine.run(catalogOf(`${line}, {file: /f, mode: "0600"}`), keeping);
    await machine.run([], reverting);
    expect([machine.read("f"), modeOf(machine)]).toEqual(["old\n", 0o644]);
  });

  test("the failure has the line that mends it", async () => {
    const { outcomes } = await applyIn(machineWith("").root, catalogOf(line));
    expect(outcomes[0]?.detail).toContain('- {file: /f, mode: "0600"}');
  });
});

describe("an unknown fact", () => {
  const facts = { ...sampleFacts, address: "unknown" };
  const lost = { values: envoyValues("web1", facts) };
  const variables =
    'variables: {at: "{{ envoy.address }}", db: {host: "{{ envoy.address }}:5", port: 5}, names: {unknown: none}}';
  const head = variables;
  const template = (text: string): string => `{file: /f, template: true, content: '${text}'}`;

  test.each([
    ['{file: /f, content: "{{ envoy.address }}"}'],
    ['{file: /f, content: "{{ at }}"}'],
    ['{file: /f, content: "{{ db.host }}"}'],
    ['{file: /f, content: "{{ item }}", each: ["{{ envoy.address }}"]}'],
    ['{file: "/f-{{ envoy.address }}", content: x}'],
    ['{line: "a {{ envoy.address }}", in: /f}'],
    ['{command: c, run: "echo {{ envoy.address }} > f"}'],
    ['{command: c, run: "echo {{ at }}", refresh_only: true}', head, "ok"],
    ['{command: c, run: "echo $A > f", env: {A: "{{ envoy.address }}"}}'],
    [template("{{ envoy.address }}")],
    [template("{{ envoy.address }}"), variables],
    [template('{{ envoy.address | split: "." | first | upcase }}')],
    [template("{{ envoy.address | base64_encode }}"), variables],
    [template("{{ envoy.address | size }}")],
    [template('{% assign a = "ip " | append: at %}{% capture b %}{{ a }}{% endcapture %}{{ b }}')],
    ["{file: /f, content: \"{{ db.host | default: 'any' }}\"}"],
    ["{file: /f, content: \"{{ db.host | default: 'any' | append: 'x' }}\"}"],
    ['{command: c, run: "echo > f", unless: "{{ item.ask | default: omit }}", each: [{ask: "false {{ at }}"}]}'],
    [template('{{ db.host | default: "" }}')],
    [template("{{ db | json }}")],
    [template("{{ db | yaml }}")],
  ])("FA-110 fails %s", async (resource, own = head, unmarked = "changed") => {
    const catalog = catalogOf(resource, own);
    const machine = machineWith("good");
    for (const dryRun of [true, false])
      expect(await machine.run(catalog, { ...lost, dryRun })).toBe("failed FACT_UNKNOWN");
    expect(machine.read("f")).toBe("good");
    expect(await machine.run(withoutMark(catalog), lost)).toBe(unmarked);
  });

  test.each([
    ["{file: /f, content: \"{{ envoy.address | default: 'any' }}\"}", "any"],
    ["{file: /f, content: \"{{ at | default: 'any' }}\"}", "any"],
    ["{file: /f, content: \"{{ envoy.address | default: 'any' | append: ':1' }}\"}", "any:1"],
    ["{file: /f, content: \"{{ envoy.address | default: 'unknown' }}\"}", "unknown"],
    ["{file: /f, content: no, when: 'envoy.address == \"unknown\"'}", "no"],
    [template('{{ envoy.address | default: "any" }}'), "any"],
    [template('{{ envoy.address | default: "any" }}'), "any", variables],
    [template('{% if envoy.address == "unknown" %}no{% else %}{{ envoy.address }}{% endif %}'), "no"],
    [template('{% if envoy.address == "unknown" %}no{% else %}{{ envoy.address }}{% endif %}'), "no", variables],
    [template('{% case at %}{% when "unknown" %}no{% else %}{{ at }}{% endcase %}'), "no"],
    [template("{{ db.port }} {{ names[envoy.address] | default: 1 }}"), "5 none"],
  ])("is tested or replaced by %s", async (resource, content, own = head) => {
    const machine = machineWith("good");
    const catalog = catalogOf(resource, own);
    await machine.run(catalog, lost);
    expect(machine.read("f")).toBe(content);
    await machine.run(catalog);
    if (resource.includes("default: 'any' }}")) expect(machine.read("f")).toBe(sampleFacts.address);
  });

  test("restarts nothing, and no wildcard removes the file that it names", async () => {
    const catalog = catalogOf(
      '{file: "/d/{{ envoy.address }}", content: x, notify: [command c]}, {paths: "/d/*", ensure: absent}, ' +
        '{command: c, run: "echo >> restarts", refresh_only: true}',
    );
    const machine = new CrateMachine({ "d/stray": "" });
    await machine.run(catalog);
    expect(await machine.run(catalog, lost)).toBe("failed FACT_UNKNOWN, failed FACT_UNKNOWN, ok");
    expect([machine.read(`d/${sampleFacts.address}`), machine.read("restarts")]).toEqual(["x", "\n"]);
  });

  test("fails on a simulated machine too, which does not count the mark", () => {
    const live = served(textsOf(`${template("{{ envoy.address }}")}, {file: /g, content: x}`));
    const catalog = live.catalogFor("web1" as Hostname);
    const machine = new SimMachine({ hostname: "web1", facts: () => facts }, new Harms(new Loop(() => undefined, 0)));
    expect(catalog && machine.apply(catalog, new Catalogs()).counts).toEqual({
      ok: 0,
      changed: 1,
      failed: 1,
      skipped: 0,
    });
  });
});

describe.each(["dash", "bash"])("an `unless` whose program is missing, in %s", (shell) => {
  const runner = createProgramRunner(null);
  const run: RunProgram = ([, ...args], options) => runner([shell, ...args], options);

  async function runs(guard: string, field = "unless", marked = true): Promise<[string, boolean]> {
    const catalog = catalogOf(`{command: c, run: "touch ran", ${field}: ${JSON.stringify(guard)}}`);
    const machine = new CrateMachine();
    const result = await machine.run([...(marked ? [strictMark] : []), ...withoutMark(catalog)], { run });
    return [result, existsSync(join(machine.root, "ran"))];
  }

  test.each([
    "no-probe disk",
    "no-probe -v disk",
    "no-probe disk -v",
    "no-probe disk >/dev/null 2>&1",
    "no-probe disk | grep -q version",
    "no-probe disk 2>/dev/null | grep -q x",
    "no-probe disk 2>&1 | grep -q x",
    "/no/probe disk | grep -q x",
    "$HOME/bin/no-probe disk | grep -q x",
    'test -n "$(no-probe disk 2>/dev/null)"',
    "sh -c 'no-probe disk' | grep -q x",
    "env A=1 no-probe disk | grep -q x",
    "timeout 5 no-probe disk | grep -q x",
    "echo 'sudo: no-probe: command not found' >&2; false",
    "! { ! no-probe disk; }",
    "P=no-probe; $P disk",
    "no-probe --version; no-probe disk",
    "command -v sh && no-probe disk",
    "bash -c 'no-probe disk &>/dev/null || exit 1'",
    "echo disk | xargs no-probe",
  ])("%s lets nothing run", async (guard) => {
    expect(await runs(guard)).toEqual(["failed GUARD_FAILED", false]);
  });

  test.each([
    "no-probe --version",
    "/no/probe -V 2>/dev/null",
    "no-probe version --client | grep -q 1.2",
    "no-probe compose --version",
    "no-probe version | grep -q 'no-probe 0.16'",
    '[ "$(no-probe --version)" = "no-probe version 2" ]',
    "no-probe --version \\\n  | grep -q 1.2",
    "no-probe version --client -o json | grep -q 1.2",
    "no-probe --help >/dev/null",
    "nohup no-probe -v",
    "cd . && $HOME/bin/no-probe --version",
    "bash -c '. /no/activate && false'",
    '[ "$(no-probe -v)" = 1.2 ]',
    "env A=1 no-probe -version 2>&1 | grep -q 17",
    "sh -c 'no-probe --version'",
    "command -v no-probe",
    "command -v no-probe >/dev/null 2>&1 && no-probe disk",
    "hash no-probe",
    "type no-probe",
    "test -x /no/probe && /no/probe disk",
    "grep -q x /no/file 2>/dev/null",
    "grep -q x < /no/file",
    "exit 127",
  ])("%s is an answer", async (guard) => {
    expect(await runs(guard)).toEqual(["changed", true]);
  });

  test("`only_if`, a guard that holds, and a catalog without the mark are as before", async () => {
    expect(await runs("no-probe disk", "only_if")).toEqual(["ok", false]);
    expect(await runs("! no-probe disk")).toEqual(["ok", false]);
    expect(await runs("no-probe disk", "unless", false)).toEqual(["changed", true]);
  });
});

test("validate names a guard that needs what its command installs", () => {
  const remarks = (guard: string, run = "python3 -m pip install tool"): string =>
    remarksOn({ "configcrates/app.vgo": `resources: [{command: c, run: ${run}, unless: "${guard}"}]` }).join();
  expect(remarks("tool check")).toMatch(/app\.vgo:1:\d+ .*command -v tool &&/u);
  for (const guard of ["tool --version", "pip show tool", "command -v tool && tool check"])
    expect.soft(remarks(guard)).toBe("");
  for (const guard of ["test -f /bin/tool", "[ -x /bin/tool ] && /bin/tool check"])
    expect.soft(remarks(guard, "cp /a /bin/tool")).toBe("");
});

describe("the mark", () => {
  const others =
    '{file: "/{{ item }}", content: "{{ envoy.memory_mb }}", each: [a, b]}, {command: t, run: x, unless: test -f /a}';
  const bound =
    '{file: /s, content: "{{ pw }}"}, {file: /l, content: "{{ envoy.address }}"}, {command: c, run: x, unless: y}';

  test("is only on crates that a rule concerns", () => {
    expect(catalogOf(`${others}, {file: /s, content: "{{ pw }}", mode: "0600"}`)).not.toContainEqual(strictMark);
  });

  test("makes the first publish of an unchanged folder list what may fail", () => {
    const { policy } = served(textsOf(`${others}, ${bound}`));
    const unmarked = { ...policy, crates: policy.crates.map(({ isStrict: _, ...crate }) => crate) };
    const stored = readOrThrow(decodePolicy(encodePolicy(unmarked)));
    const ofMachine = machineChanges(stored, policy, "web1" as Hostname, secrecyOf([policy])).texts;
    for (const texts of [changedTexts(stored, policy).filter(({ of }) => of === "resource"), ofMachine])
      expect(
        texts.map(({ name, before, after }) => `${name.replace("app: ", "")} ${after.replace(before, "")}`),
      ).toEqual([
        "file /s (fails if others can read its file, unless a mode is given)\n",
        "file /l (fails if a fact that it prints is unknown)\n",
        "command c (fails if a program of its `unless` is missing)\n",
      ]);
  });
});
