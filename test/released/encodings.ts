/**
 * Values of everything that is encoded by position (SK-1), with the name that a release gave each encoding. What the
 * release made of them is in `91571c5/encodings.json`, which never changes.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { SavedEnrollment, SavedWork } from "../../src/core/agent/machine.ts";
import { noHealth, type Health, type Run } from "../../src/core/fleet-model/run.ts";
import type { FleetRowFields } from "../../src/core/fleet-model/fleet-row.ts";
import type {
  AdoptionRequest,
  Assignment,
  EnrollmentToken,
  Fallback,
  Receipt,
} from "../../src/core/fleet-model/statement.ts";
import type { RowId } from "../../src/core/kernel/id.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import type { Catalog } from "../../src/core/policy/live.ts";
import type { Policy, SourceFile } from "../../src/core/policy/policy.ts";
import type { Resource } from "../../src/core/policy/resource.ts";
import { envoyOf, keyOf } from "../support/toy-signatures.ts";

const related = { dependsOn: ["package nginx", "file /etc/é"], notify: ["service nginx"] };
const alone = { dependsOn: [], notify: [] };
const owned = { mode: "0644", owner: "root", group: "adm" };
const free = { mode: null, owner: null, group: null };

/** Each kind of resource, with everything said and with as little as possible. */
const resources: readonly Resource[] = [
  { kind: "file", path: "/etc/motd", ensure: "present", content: "größer 😀\n".repeat(40), ...owned, ...related },
  { kind: "file", path: "/etc/gone", ensure: "absent", content: "", ...free, ...alone },
  { kind: "directory", path: "/srv", ensure: "present", ...owned, ...related },
  { kind: "directory", path: "/srv/gone", ensure: "absent", ...free, ...alone },
  { kind: "symlink", path: "/srv/now", ensure: "present", target: "releases/3", ...related },
  { kind: "symlink", path: "/srv/old", ensure: "absent", target: "", ...alone },
  { kind: "line", path: "/etc/hosts", ensure: "present", line: "10.0.0.7 db", replaces: "10.0.0.7", ...related },
  { kind: "line", path: "/etc/hosts", ensure: "absent", line: "10.0.0.8 web", replaces: null, ...alone },
  {
    kind: "command",
    name: "make swap",
    run: "fallocate -l 1G /swap",
    unless: "test -e /swap",
    onlyIf: "true",
    creates: "/swap",
    cwd: "/",
    timeoutS: 3_600,
    refreshOnly: true,
    ...related,
  },
  {
    kind: "command",
    name: "date",
    run: "date",
    unless: null,
    onlyIf: null,
    creates: null,
    cwd: null,
    timeoutS: 1,
    refreshOnly: false,
    ...alone,
  },
  { kind: "package", name: "nginx", ensure: "present", version: "1.22.1-9+deb12u1", ...related },
  { kind: "package", name: "telnet", ensure: "absent", version: null, ...alone },
  { kind: "service", name: "nginx", running: true, enabled: false, ...related },
  { kind: "service", name: "cups", running: null, enabled: null, ...alone },
  {
    kind: "cron",
    name: "clean",
    ensure: "present",
    schedule: "17 3 * * *",
    user: "nobody",
    command: "true",
    ...related,
  },
  { kind: "cron", name: "gone", ensure: "absent", schedule: "@daily", user: "root", command: "x", ...alone },
];

const policies: readonly Policy[] = [
  { lines: [], crates: [], sources: [] },
  {
    lines: [
      { match: "web*.example.com", crates: ["base", "web"], variables: [["port", "8080"]] },
      { match: "*", crates: [], variables: [] },
    ],
    crates: [
      { name: "base", variables: [["greeting", "moin {{ envoy.hostname }}"]], resources },
      { name: "web", variables: [], resources: [] },
    ],
    sources: [{ path: "envoys.vgo", text: "[]\n" }],
  },
];

const fingerprint = "0123456789abcdef".repeat(2);
const run: Run = {
  number: 300,
  trigger: "push",
  fingerprint,
  policyVersion: 41,
  startedMs: 1_766_246_400_001,
  tookMs: 129,
  counts: { ok: 7, changed: 1, failed: 200, skipped: 0 },
  outcomes: [
    { id: "file /etc/motd", result: "changed", detail: "content +1 -1 lines" },
    { id: "package nginx", result: "failed", detail: "PACKAGE_MISSING: größer" },
    { id: "service nginx", result: "skipped", detail: "" },
  ],
  error: null,
};
const triggers = ["interval", "policy", "operator"] as const;
const runs: readonly Run[] = [
  run,
  ...triggers.map((trigger, at) => ({ ...run, number: at + 1, trigger, outcomes: [], error: "it cannot be read" })),
];

const health: Health = {
  status: "degraded",
  drift: "diverged",
  changedInRow: 3,
  lastNumber: 300,
  lastRunMs: 1_766_246_400_001,
  policyVersion: 41,
  fingerprint,
};
const healths: readonly Health[] = [
  noHealth,
  health,
  { ...health, status: "converged", drift: "none" },
  { ...health, status: "failed", drift: "changed" },
];

const genesis = keyOf("genesis") as string as RowId;
const east = keyOf("east");
const west = keyOf("west");
const envoy = envoyOf("web1");
const hostname = "web1.example.com" as Hostname;
const placement = { fence: 0, generation: 200, owner: east };
const tlsPin = "ab".repeat(32);

const rowFields: FleetRowFields = {
  hostname,
  envoy,
  fence: 1,
  generation: 200,
  placedBy: "route",
  status: "converged",
  drift: "none",
  reachability: "online",
  policyVersion: 41,
  fingerprint,
  lastRun: 300,
  lastRunMs: 1_766_246_400_001,
};
const fleetRows: readonly FleetRowFields[] = [
  rowFields,
  { ...rowFields, placedBy: "operator", status: "degraded", drift: "changed", reachability: "offline" },
  { ...rowFields, placedBy: "drain", status: "failed", drift: "diverged" },
  { ...rowFields, placedBy: "nobody", status: "no-data", fingerprint: "", policyVersion: 0, lastRun: 0, lastRunMs: 0 },
];

const assignments: readonly Assignment[] = [
  { genesis, issuer: west, envoy, hostname, placement, addresses: ["east.example.com:7401", "[::1]:7401"], tlsPin },
  { genesis, issuer: east, envoy, hostname, placement: { ...placement, fence: 4 }, addresses: [], tlsPin: "" },
];
const receipts: readonly Receipt[] = [{ genesis, envoy, hostname, placement }];
const requests: readonly AdoptionRequest[] = [{ genesis, envoy, hostname, placement, adopter: west }];
const tokens: readonly EnrollmentToken[] = [
  { genesis, issuer: east, nonce: new Uint8Array(16).fill(7), pattern: "*", count: 500, expiresMs: 1_766_246_400_001 },
];
const fallbacks: readonly Fallback[] = [
  { genesis, issuer: east, rank: 0, endpoints: [] },
  { genesis, issuer: east, rank: 999, endpoints: [{ bolt: west, addresses: ["west.example.com:7401"], tlsPin }] },
];

/** Statements in these stand for those that their signer makes of them. */
export interface EnrollmentValues extends Pick<SavedEnrollment, "isRemoved"> {
  readonly assignment: Assignment;
  readonly receipt: Receipt;
  readonly fallback: Fallback | null;
}

export interface Values {
  readonly catalog: readonly (readonly Resource[])[];
  readonly policy: readonly Policy[];
  readonly run: readonly Run[];
  readonly health: readonly Health[];
  readonly fleetRow: readonly FleetRowFields[];
  readonly assignment: readonly Assignment[];
  readonly receipt: readonly Receipt[];
  readonly adoptionRequest: readonly AdoptionRequest[];
  readonly enrollmentToken: readonly EnrollmentToken[];
  readonly fallback: readonly Fallback[];
  readonly enrollment: readonly EnrollmentValues[];
  readonly work: readonly SavedWork[];
}

/** The values of each encoding. `catalog`: one for the agent's work. */
export function valuesWith(catalog: Catalog): Values {
  const assignment = assignments[0];
  const receipt = receipts[0];
  const fallback = fallbacks[1];
  if (assignment === undefined || receipt === undefined || fallback === undefined) throw new Error("no statements");
  return {
    catalog: [[], resources],
    policy: policies,
    run: runs,
    health: healths,
    fleetRow: fleetRows,
    assignment: assignments,
    receipt: receipts,
    adoptionRequest: requests,
    enrollmentToken: tokens,
    fallback: fallbacks,
    enrollment: [
      { assignment, receipt, fallback, isRemoved: true },
      { assignment, receipt, fallback: null, isRemoved: false },
    ],
    work: [
      { policy: null, queue: [], last: null },
      { policy: { version: 41, catalog: null }, queue: [], last: null },
      { policy: { version: 41, catalog }, queue: runs, last: run },
    ],
  };
}

/** What a release made of these values and of the stacks. */
export interface ReleasedBytes {
  /** In hex, of each value; a signed statement is followed by its signature. */
  readonly encodings: Readonly<Record<keyof Values, readonly string[]>>;
  /** Digest of the policy that the stacks say. */
  readonly tree: string;
  /** The catalog of each hostname; null: none. */
  readonly catalogs: Readonly<Record<string, string | null>>;
}

const here = import.meta.dirname;
export const recordedFile: string = join(here, "91571c5", "encodings.json");

/** A policy as its operator writes it: all kinds of resources, and values from crates, lines and machines. */
export function releasedStacks(): readonly SourceFile[] {
  const paths = ["envoys.vgo", "configcrates/base.vgo", "configcrates/web.vgo"];
  return paths.map((path) => ({ path, text: readFileSync(join(here, "91571c5", "stacks", path), "utf8") }));
}

export const stacksHostnames = ["web1.example.com", "db1.example.com", "old.example.org"] as const;
