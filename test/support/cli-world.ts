/** vigocli in this process: a world whose answers, terminal and clock the test decides, and what was written to it. */
import { loginPath, storeLogin } from "../../src/programs/cli/access/logins.ts";
import { runCli } from "../../src/programs/cli/program.ts";
import type { Target } from "../../src/programs/admin-api/client.ts";
import type { CliHost } from "../../src/programs/cli/host.ts";
import { answerJson, type AnswerJson, type VerbName } from "../../src/programs/admin-api/verbs.ts";
import { boltIdOf, rowIdOf, type BoltId, type EnvoyId, type RowId } from "../../src/core/kernel/id.ts";
import type { AdminAnswer } from "../../src/core/protocol/admin.ts";
import type { InviteReport } from "../../src/core/protocol/membership.ts";
import type { EnvoyReport } from "../../src/core/protocol/envoys.ts";
import type { RunReport } from "../../src/core/protocol/runs.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { noEnvoys } from "../../src/core/protocol/fleet.ts";
import type { BoltReport, StatusReport } from "../../src/core/protocol/status.ts";
import { tempFolder } from "./temp-folder.ts";
import { expectPublished } from "./verb-schemas.ts";

export interface Run {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  readonly asked: readonly { readonly verb: VerbName; readonly input: unknown }[];
  readonly targets: readonly Target[];
  /** How long the last connection waits for an answer. */
  readonly timeoutMs: number;
}

export type Answers = (verb: VerbName, input: unknown) => AnswerJson | Promise<AnswerJson>;

/** The preview of a change of servers is empty and not among `asked`, unless `hasPreview` leaves it to the answers. */
type Changes = Partial<CliHost> & { readonly hasPreview?: true };

/** Runs one command line; the words are split at blanks. Logged in to https://bolt.test:8443 unless told otherwise. */
export async function run(line: string, answers: Answers = () => nothing, changes: Changes = {}): Promise<Run> {
  const asked: { verb: VerbName; input: unknown }[] = [];
  const targets: Target[] = [];
  let timeoutMs = 0;
  let out = "";
  let err = "";
  const world: CliHost = {
    out: (text) => void (out += text),
    err: (text) => void (err += text),
    outIsTerminal: false,
    outSize: () => ({ columns: 300, rows: 50 }),
    canConfirm: false,
    environment: {},
    workingFolder: "/nonexistent",
    homeFolder: "/nonexistent",
    hostname: "east-1.example.com",
    nowMs: () => Date.UTC(2026, 2, 2),
    localOffsetMs: () => 0,
    connect: (target, ms) => {
      targets.push(target);
      timeoutMs = ms;
      return async (verb, input) => {
        if (verb === "preview" && changes.hasPreview !== true) return { answer: "preview", warnings: [] };
        asked.push({ verb, input });
        return answers(verb, input);
      };
    },
    dial: async ([open = ""]) => ({ open }),
    confirm: async () => false,
    input: piped(),
    pause: async () => false,
    ...changes,
  };
  const words = line.split(" ").filter((word) => word !== "");
  const code = await runCli(words, world);
  if (!words.includes("--watch")) expectPublished(words, { out, err });
  return { code, out, err, asked, targets, timeoutMs };
}

/** Stdin that brings these pieces, then ends. */
export async function* piped(...pieces: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const piece of pieces) yield Buffer.from(piece);
}

const nothing: AnswerJson = json({
  type: "refused",
  refusal: { code: "BUSY", message: "Not asked for." },
  row: null,
});

/** An answer as it travels. */
export function json(answer: AdminAnswer): AnswerJson {
  return answerJson(answer, (field) => {
    throw new Error(`no schema names the field ${field} of ${answer.type}`);
  });
}

export const east: BoltId = boltIdOf(new Uint8Array(32).fill(0xea));
export const west: BoltId = boltIdOf(new Uint8Array(32).fill(0xee));
export const genesis: RowId = rowIdOf(new Uint8Array(32).fill(0x9e));

export function boltReport(changes: Partial<BoltReport> = {}): BoltReport {
  return {
    id: west,
    name: "west-1",
    order: 1,
    patterns: ["*.west.example.com"],
    takesRest: false,
    marks: [],
    counters: { ...noEnvoys, envoys: 12, converged: 11, failed: 1 },
    ageMs: 350,
    rowsAgeMs: 900,
    staleAfterMs: 90_000,
    intervalMs: 30_000,
    heardBy: "multicast",
    linkUp: true,
    skewMs: 4,
    version: "0.7.0",
    addresses: { grpc: ["west-1.example.com:1530"], api: ["https://west-1.example.com:8443"] },
    digest: "0123456789abcdef0123456789abcdef",
    incarnation: 1,
    ...changes,
  };
}

export function statusReport(changes: Partial<StatusReport> = {}): StatusReport {
  const own = boltReport({ id: east, name: "east-1", marks: ["this bolt"], ageMs: 0, heardBy: "none", linkUp: null });
  return {
    mode: "spanner",
    phase: "member",
    phaseWhy: "",
    self: east,
    name: "east-1",
    spannerId: "alexander4-prod",
    genesis,
    digest: "0123456789abcdef0123456789abcdef",
    rows: 7,
    isolated: false,
    multicastWorks: true,
    bolts: [own, boltReport()],
    contested: [],
    alarms: [],
    undone: [],
    openInvites: 0,
    policy: null,
    licence: { nodes: 5_000, expiresMs: null, counted: 12, stage: "within", why: "", blockedAtMs: null },
    storeFailed: null,
    foreign: [],
    ...changes,
  };
}

export function statusAnswer(changes: Partial<StatusReport> = {}): AnswerJson {
  return json({ type: "status", status: statusReport(changes) });
}

/** Of east-1 as the standby of west-1. */
export const standingBy: Required<Pick<StatusReport, "pair" | "standbys">> = {
  standbys: { [west]: east },
  pair: {
    standby: null,
    sending: null,
    sync: "none",
    informed: 0,
    conflicts: [],
    primaries: [{ name: "west-1", bolt: west, state: "paired", asking: 0, copy: null }],
  },
};

export function inviteReport(changes: Partial<InviteReport> = {}): InviteReport {
  return {
    id: genesis,
    minter: east,
    minterName: "east-1",
    mode: "bearer",
    state: "open",
    mintedMs: Date.UTC(2026, 2, 1),
    expiresMs: Date.UTC(2026, 2, 3),
    boundTo: null,
    admitted: null,
    ...changes,
  };
}

/** As `run`, by somebody who is logged in to the server that is asked. Call inside a test. */
export function runAt(line: string, answers?: Answers, changes: Changes = {}): Promise<Run> {
  const homeFolder = tempFolder();
  const server = "https://bolt.test:8443";
  const path = loginPath({ environment: {}, homeFolder }, server);
  storeLogin(path, { server, trust: { pin: "ab".repeat(32) }, token: "secret" });
  return run(`--server ${server} ${line}`, answers, { homeFolder, workingFolder: homeFolder, ...changes });
}

/** An envoy of east-1 as it is shown. */
export function envoyReport(number: number, over: Partial<EnvoyReport> = {}): EnvoyReport {
  return {
    envoy: number.toString(16).padStart(64, "0") as EnvoyId,
    hostname: `web-${number}.east.example.com` as Hostname,
    bolt: east,
    boltName: "east-1",
    status: "converged",
    drift: "none",
    reachability: "online",
    policyState: "applied",
    misplaced: false,
    placedBy: "route",
    fence: 0,
    generation: 1,
    policyVersion: 3,
    fingerprint: "ab".repeat(16),
    lastRun: 4,
    lastRunMs: Date.UTC(2026, 2, 1),
    ...over,
  };
}

/** Counts of three envoys, one of which failed. */
export function envoysAnswer(envoys: readonly EnvoyReport[]): AnswerJson {
  return json({ type: "envoys", envoys, next: null, complete: true, vector: "", bolts: [] });
}

export const envoyCounts = {
  total: 3,
  status: { "no-data": 0, converged: 2, degraded: 0, failed: 1 },
  drift: { none: 3, changed: 0, diverged: 0 },
  reachability: { online: 2, offline: 1 },
  policyState: { applied: 2, pending: 1, "no-policy": 0, unknown: 0 },
};

/** A run of that envoy. */
export function runReport(number: number, over: Partial<RunReport> = {}): RunReport {
  const { envoy, hostname } = envoyReport(1);
  return {
    envoy,
    hostname,
    bolt: east,
    boltName: "east-1",
    number,
    status: "converged",
    trigger: "interval",
    startedMs: Date.UTC(2026, 2, 1),
    tookMs: 40,
    heldMs: Date.UTC(2026, 2, 1),
    policyVersion: 3,
    fingerprint: "ab".repeat(16),
    counts: { ok: 4, changed: 1, failed: 0, skipped: 0 },
    error: null,
    outcomes: [],
    ...over,
  };
}
