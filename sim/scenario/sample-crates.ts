/** The crates from which scenarios put policies together. Between them they use every kind of resource. */
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import { asComposed } from "../../src/core/policy/codec.ts";
import { fileLimits } from "../../src/core/policy/file-source.ts";
import type { Crate, Policy, PolicyLine } from "../../src/core/policy/policy.ts";
import { resourceId, type Resource } from "../../src/core/policy/resource.ts";
import { secretsLevel } from "../../src/core/policy/secrets.ts";
import { crateSaying } from "./publish.ts";
import { under } from "./sample-conditions.ts";
import { teamCrate } from "./sample-team.ts";
import type { SampleFile } from "./sized-files.ts";

/** Those that random scenarios of any topic draw from. */
export const usualCrates = ["base", "web", "tools", "accounts", "db", "assets"] as const;
export const crateNames = [...usualCrates, "checks", "choices", "team"] as const;
type CrateName = (typeof crateNames)[number];

/** The value of the secret in the crate `db`. No answer to an operator may show it. */
export const sampleSecret = "correct-horse-battery";

/** A policy, as a step describes it. */
export interface Recipe {
  readonly says: string;
  readonly lines: readonly {
    readonly match: string;
    readonly crates: readonly CrateName[];
    readonly port?: number | undefined;
  }[];
  /** The ids of resources that are left out. */
  readonly without: readonly string[];
  /** Each edition of the crate `assets` has other files. */
  readonly edition: number;
  /** Is added to the value of the secret. */
  readonly secret?: string | undefined;
}

const alone = { dependsOn: [], notify: [] };
const present = { ensure: "present", ...alone } as const;
const unowned = { mode: null, owner: null, group: null };
const file = { kind: "file", content: "", ...present, ...unowned } as const;
const unguarded = { unless: null, onlyIf: null, creates: null, cwd: null, timeoutS: 300, refreshOnly: false };
const secrets = ["{{ password }}"];

const fixedResources: Readonly<
  Record<Exclude<CrateName, "assets" | "checks" | "choices" | "team">, readonly Resource[]>
> = {
  base: [
    { ...file, path: "/etc/motd", content: "{{ envoy.hostname }} has {{{{ port }} {{port}}", mode: "0644" },
    { kind: "symlink", path: "/opt/now", target: "/opt/base", ...present, dependsOn: ["directory /opt/base"] },
    { kind: "directory", path: "/opt/base", ...present, ...unowned },
    { kind: "cron", name: "backup", schedule: "@daily", user: "root", command: "backup {{ port }}", ...present },
    { ...file, path: "/etc/obsolete", ensure: "absent" },
  ],
  web: [
    { kind: "service", name: "nginx", running: true, enabled: true, ...alone, dependsOn: ["package nginx"] },
    { ...file, path: "/etc/site.conf", content: "listen {{ port }};\nroot /srv;\n", notify: ["service nginx"] },
    { kind: "package", name: "nginx", version: null, ...present },
    { kind: "symlink", path: "/opt/port-{{ port }}", target: "/srv", ...present },
    { kind: "line", path: "/etc/hosts", line: "127.0.0.1 web", replaces: null, ...present },
  ],
  tools: [
    { kind: "package", name: "nginx", version: "1.22", ...present, dependsOn: ["package curl"] },
    { kind: "package", name: "curl", version: null, ...present, mayRemove: ["wget"], hold: true },
    { ...file, path: "/etc/sudoers.d/ops", content: "%ops ALL=(ALL) ALL", check: "visudo -cf %s", inPlace: true },
    { kind: "line", path: "/etc/my.cnf", line: "port={{ port }}", replaces: "port=", ...present, section: "mysqld" },
  ],
  accounts: [
    { kind: "user", name: "deploy", ...present, groups: ["ops"], shell: "/bin/sh", dependsOn: ["group ops"] },
    { kind: "user", name: "deploy", ...present, groups: ["adm"], uid: 1_500, authorizedKeys: ["ssh-ed25519 AAAA"] },
    { kind: "group", name: "ops", ...present, gid: 2_000 },
  ],
  db: [
    { kind: "command", name: "init", run: "init-db", ...unguarded, ...alone, env: ["P={{ password }}"], secrets },
    { ...file, path: "/etc/db.pass", content: "{{ password }}", mode: "0600", secrets, notify: ["command init"] },
    { kind: "line", path: "/etc/db.conf", line: "pass {{ password }}", replaces: "pass", ...present, secrets },
    { ...file, path: "/etc/db.tuning", content: "{{{{ port }}", template: ["port"], values: ["{{ port }}"] },
  ],
};

const checks: readonly Resource[] = [{ kind: "health", name: "site", run: "true", tries: 3, timeoutS: 30, ...alone }];

/** One file differs by the release, and others name resources that some machines lack. */
const choices: readonly Resource[] = [
  { ...file, path: "/etc/choice", content: "old", ...under("envoy.release < 13"), notify: ["service chosen"] },
  { ...file, path: "/etc/choice", content: "new", ...under("envoy.release >= 13"), dependsOn: ["package chosen"] },
  { kind: "service", name: "chosen", running: true, enabled: null, ...alone, ...under("port != 81") },
  { kind: "package", name: "chosen", version: null, ...present, ...under("port > 80 and not envoy.reboot_due") },
  { kind: "symlink", path: "/opt/chosen", target: "/srv", ...present, ...under("port in [80, 82]") },
  { kind: "directory", path: "/srv/chosen", ...present, ...unowned, dependsOn: ["symlink /opt/chosen"] },
  { ...file, path: "/etc/debian", ...under('port == 83 or envoy.system == "debian"'), dependsOn: ["file /etc/choice"] },
];

/** The ids that a recipe can leave out. */
export const sampleIds: readonly string[] = [...new Set(Object.values(fixedResources).flat().map(resourceId))];

const editions = new Map<number, readonly SampleFile[]>();

/** One file that all editions share, one of a few lines, and one that travels in two parts. */
export function filesOfEdition(edition: number): readonly SampleFile[] {
  const sample = (path: string, text: string): SampleFile => {
    const bytes = encodeUtf8(text);
    return { path, bytes, digest: sha256Hex(bytes), size: bytes.length };
  };
  return editions.getOrInsertComputed(edition, () => [
    sample("files/logo", "logo\n"),
    sample("files/index", `<html>\nedition ${edition}\n</html>\n`),
    sample("files/archive", `${edition >> 1}`.padEnd(fileLimits.partBytes + 100, "x")),
  ]);
}

/** Every line also gives the crate that `says` is written in. */
export function policyOf({ says, lines: given, without, edition, secret = "" }: Recipe, hasService = false): Policy {
  const lines = given.map(({ match, crates, port }): PolicyLine => {
    return { match, crates: ["scenario", ...crates], variables: port === undefined ? [] : [["port", `${port}`]] };
  });
  const isKept = (id: string): boolean => !without.includes(id);
  const used = crateNames.filter((name) => given.some(({ crates }) => crates.includes(name)));
  const samples = used.map((name): Crate => {
    if (name === "team") return teamCrate(lines, filesOfEdition(edition));
    const resources = (name === "assets" ? assets(edition) : { ...fixedResources, checks, choices }[name])
      .filter((one) => isKept(resourceId(one)))
      .map((one) => ({ ...one, dependsOn: one.dependsOn.filter(isKept), notify: one.notify.filter(isKept) }));
    const password = name === "db" ? ([["password", sampleSecret + secret]] as const) : [];
    return { name, variables: [...password, ["port", "80"]], resources };
  });
  const crates = [crateSaying(says, hasService), ...samples];
  const textOf = (entries: readonly object[]): string => entries.map((one) => `- ${JSON.stringify(one)}\n`).join("");
  const sources = crates.map(({ name, resources }) => {
    const entries = resources.map((one) => ({ id: resourceId(one), content: "content" in one ? one.content : "" }));
    return { path: `configcrates/${name}.vgo`, text: textOf(entries) };
  });
  const policy = { lines, crates, sources: [...sources, { path: "envoys.vgo", text: textOf(given) }] };
  // A publish from stacks/ marks a policy that has a secret, even if no resource uses it.
  return used.includes("db") ? asComposed(policy, secretsLevel) : policy;
}

function assets(edition: number): Resource[] {
  return filesOfEdition(edition).map(({ path, digest, size }) => {
    return { ...file, path: `/srv/${path}`, source: { path, digest, size } };
  });
}
