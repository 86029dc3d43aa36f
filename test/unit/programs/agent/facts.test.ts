/** How an agent finds the facts of its machine, and how a policy uses them. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { readStacks, type StacksReadResult } from "../../../../src/adapters/compiler/stacks.ts";
import { problemText } from "../../../../src/adapters/yaml/problem.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { factNames, isFactText } from "../../../../src/core/policy/facts.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";
import { runCatalog } from "../../../../src/programs/agent/catalog-run.ts";
import { gatherFacts, lastingAddresses } from "../../../../src/programs/agent/machine-facts.ts";
import { virtualizationOf } from "../../../../src/programs/agent/virtualization.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

function rootWith(files: Readonly<Record<string, string>>, root = tempFolder()): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

test("the facts of this machine are within their bounds, and agree with its programs", () => {
  const facts = gatherFacts(null);
  const said = (script: string): string => execFileSync("sh", ["-c", script], { encoding: "utf8" }).trim();
  expect(factNames.filter((name) => !isFactText(name, facts[name]))).toEqual([]);
  expect([facts.system, facts.kernel, facts.processors, facts.nodename]).toEqual(
    [". /etc/os-release; echo $ID", "uname -r", "getconf _NPROCESSORS_ONLN", "uname -n"].map(said),
  );
});

test.each([
  [
    { "etc/os-release": "ID=ubuntu\nID_LIKE=debian\nVERSION_ID=\"24.04\"\r\nVERSION_CODENAME='noble'" },
    "ubuntu 24.04 noble false",
  ],
  [{ "usr/lib/os-release": "ID=debian\nVERSION_CODENAME=sid\n", "run/reboot-required": "" }, "debian unknown sid true"],
  [
    { "etc/os-release": 'ID="$(reboot); x"\nVERSION_ID=../..\n#VERSION_CODENAME=no\n' },
    "reboot___x unknown unknown false",
  ],
])("a root with %j names its own system", (files, wanted) => {
  const { system, release, codename, reboot_due: isDue } = gatherFacts(rootWith(files));
  expect([system, release, codename, isDue].join(" ")).toBe(wanted);
});

test.each([
  ['ID="rocky"\nID_LIKE="rhel centos fedora"\nVERSION_ID="9.4"', "redhat 9"],
  ['ID="amzn"\nID_LIKE="fedora"\nVERSION_ID="2023"', "redhat 2023"],
  ['ID=pop\nID_LIKE="ubuntu debian"\nVERSION_ID="22.04"', "debian 22"],
  ["ID=void", "void unknown"],
])("the family and the major release of %j are %s", (text, wanted) => {
  const { family, major } = gatherFacts(rootWith({ "etc/os-release": text }));
  expect(`${family} ${major}`).toBe(wanted);
});

test("addresses are sorted by number, without those that do not last, and are at most sixteen", () => {
  const inet6 = (): string =>
    "20010db8000000000000000000000abc 02 40 00 01     eth0\n20010db8000000000000000000000001 02 40 00 80     eth0\n";
  const all = ["2001:db8::abc", "fe80::1", "10.0.0.10", "2001:db8::1", "169.254.3.4", "10.0.0.9", "10.0.0.9"];
  expect(lastingAddresses(all, inet6)).toEqual(["10.0.0.9", "10.0.0.10", "2001:db8::1"]);
  expect(
    lastingAddresses(
      Array.from({ length: 40 }, (_, at) => `10.0.0.${at}`),
      inet6,
    ),
  ).toHaveLength(16);
});

const maker = "sys/class/dmi/id/sys_vendor";
const product = "sys/class/dmi/id/product_name";
const clocks = "sys/devices/system/clocksource/clocksource0/available_clocksource";

test.each([
  ["none", { [maker]: "Dell Inc.\n", "proc/cpuinfo": "flags\t: fpu vmx\n" }],
  ["none", { [maker]: "Amazon EC2\n", [product]: "c5.metal\n" }],
  ["none", { [maker]: "Microsoft Corporation\n", [product]: "Surface Pro\n" }],
  ["amazon", { [maker]: "Amazon EC2\n", [product]: "t3.small\n", [clocks]: "kvm-clock tsc\n" }],
  ["microsoft", { [maker]: "Microsoft Corporation\n", [product]: "Virtual Machine\n" }],
  ["kvm", { [maker]: "QEMU\n", [clocks]: "kvm-clock tsc\n" }],
  ["qemu", { [maker]: "QEMU\n" }],
  ["vm-other", { "proc/cpuinfo": "flags\t: fpu hypervisor lahf_lm\n" }],
  ["docker", { ".dockerenv": "", [maker]: "QEMU\n" }],
  ["lxc", { "proc/1/environ": "A=b\0container=lxc\0" }],
  ["podman", { "run/systemd/container": "oci\n", "run/.containerenv": "" }],
])("the virtualization is %s with %j", (wanted, files) => {
  expect(virtualizationOf(rootWith(files))).toBe(wanted);
});

function stacks(crate: object, variables: object = {}): StacksReadResult {
  const lines = [
    { match: "web*", crates: ["c"], variables },
    { match: "*", crates: ["plain"] },
  ];
  const files = {
    "configcrates/c.vgo": crate,
    "configcrates/plain.vgo": { resources: [{ directory: "/d" }] },
    "envoys.vgo": lines,
  };
  return readStacks(
    Object.entries(files).map(([path, value]) => ({ path, text: JSON.stringify(value) })),
    "s",
  );
}

function liveOf(read: StacksReadResult): LivePolicy {
  return read.ok ? new LivePolicy(read.policy, 1, "") : expect.fail(read.problems.map(problemText).join("\n"));
}

const web = "web1" as Hostname;
const file = (content: string, template = false): object => ({ resources: [{ file: "/f", content, template }] });

test.each([
  [5, file("{{ envoy.kernel }}"), {}],
  [5, file("{% if envoy.reboot_due %}x{% endif %}", true), {}],
  [5, file("{{ v }}"), { v: "on {{ envoy.system }}" }],
  [5, { resources: [{ command: "c", run: "echo {{ envoy.release }}", unless: "true" }] }, {}],
  [1, file("{{ envoy.hostname }} {{{{ envoy.kernel }}"), {}],
  [1, { ...file("nothing"), variables: { unused: "{{ envoy.kernel }}" } }, {}],
  [6, file("{{ envoy.address }}"), {}],
  [6, file('{% if envoy.family == "redhat" and envoy.major >= 9 %}x{% endif %}', true), {}],
  [6, { resources: [{ directory: "/d", when: "envoy.major >= 9" }] }, {}],
  [3, file("{{ envoy.major }}", true), { envoy: { major: "1" } }],
  [6, file("{{ envoy.nodename | upcase }}", true), {}],
  [6, file("{{ v }}"), { v: "on {{ envoy.address }}" }],
  [6, { resources: [{ directory: "/d", when: 'envoy.address != "unknown"' }] }, {}],
  [6, { resources: [{ directory: "/d", when: 'v == "a"' }] }, { v: "{{ envoy.nodename }}" }],
  [5, { resources: [{ directory: "/d", when: 'envoy.address == "any"' }] }, { envoy: { address: "any" } }],
  [3, file("{{ envoy.address }}", true), { envoy: { address: "any" } }],
  [3, file("{{ envoy.release }}", true), { envoy: { release: "1.31" } }],
])("FA-102 the level is %i for the machines that get %j with %j, and 1 for others", (level, crate, variables) => {
  const live = liveOf(stacks({ edition: 1, ...crate }, variables));
  expect(live.level).toEqual(level);
  expect(live.levelFor(web)).toEqual(level);
  expect(live.levelFor("db1" as Hostname)).toBe(1);
});

test.each([
  ['envoy.system == "redhat"', true],
  ['envoy.family == "RedHat"', true],
  ['envoy.family in ["ubuntu"]', true],
  ['envoy.major == "9.4"', true],
  ['envoy.family == "redhat" and envoy.major == 9 and envoy.system != "rhel"', false],
])("whether %s is refused is %s", (when, isRefused) => {
  const read = stacks({ resources: [{ directory: "/d", when }] });
  expect(!read.ok && JSON.stringify(read.problems).includes("No known system")).toBe(isRefused);
});

test("a publish refuses a mistyped fact, and a list that is printed without a filter", () => {
  const problems = [file("{{ envoy.kernal }}"), file("{{ envoy.addresses }}", true)].map((crate) => {
    const read = stacks(crate);
    return read.ok ? "" : read.problems.map(problemText).join();
  });
  expect(problems).toEqual([expect.stringContaining("envoy.kernel"), expect.stringContaining("join")]);
});

test("texts and templates get the facts, and the next run follows one that has changed", async () => {
  const template =
    "{% if envoy.release >= 13 %}new{% else %}old{% endif %} {{ envoy.release | json }} {{ envoy.reboot_due | json }} {{ envoy.addresses | size }}";
  const resources = [
    { file: "/text", content: "{{ envoy.codename }}: {{ envoy.addresses }}" },
    { file: "/template", template: true, content: template },
  ];
  const catalog = liveOf(stacks({ resources })).catalogFor(web) ?? expect.fail();
  const root = rootWith({ "etc/os-release": "ID=debian\nVERSION_ID=9\nVERSION_CODENAME=stretch\n" });
  const stateFolder = tempFolder();
  const machine = { root, hostname: web, stateFolder, refreshesFile: join(stateFolder, "refreshes") };
  const run = async (): Promise<unknown[]> => {
    const alone = { dryRun: false, shutdown: null, cancel: null, defer: () => undefined };
    const { counts } = await runCatalog(machine, { catalog, version: 1, trigger: "push", ...alone });
    return [counts.changed, ...["text", "template"].map((name) => readFileSync(join(root, name), "utf8"))];
  };
  const { addresses } = gatherFacts(root);
  const count = addresses.split(" ").filter(Boolean).length;
  expect(await run()).toEqual([2, `stretch: ${addresses}`, `old "9" false ${count}`]);
  expect((await run())[0]).toBe(0);
  rootWith(
    { "etc/os-release": "ID=debian\nVERSION_ID=13\nVERSION_CODENAME=trixie\n", "run/reboot-required": "" },
    root,
  );
  expect(await run()).toEqual([2, `trixie: ${addresses}`, `new "13" true ${count}`]);
});
