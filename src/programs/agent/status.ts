/** `vigo status`: the agent's state on disk. It sends nothing and may run beside the agent. */
import { jsonLine, jsonText, yamlText } from "../../adapters/terminal/output-formats.ts";
import { OwnerEndpoints } from "../../core/agent/owner-endpoints.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import { isEphemeral } from "../../core/pattern/ephemeral.ts";
import { wallText } from "../../core/kernel/time.ts";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import { copyNotice, isCopy } from "./instance.ts";
import { badUsage } from "./options.ts";
import type { Contact, StateDir } from "./state-dir.ts";
import { AuthorsGate } from "./authors/gate.ts";
import { authorsFacts, authorsStatus, type AuthorsStatus } from "./authors/status.ts";
import { pauseWord, termsText } from "../../adapters/wording/pause-text.ts";
import type { Pause } from "../../core/roster/pause-rows.ts";
import type { RunDownload } from "../../core/fleet-model/run.ts";
import { downloadText } from "../../adapters/wording/download-text.ts";
import { notedDownload } from "./download-note.ts";

const formats = ["table", "wide", "json", "jsonl", "yaml", "name"] as const;
export type StatusFormat = (typeof formats)[number];

export function statusFormatOf(text: string): StatusFormat {
  const found = formats.find((format) => format === text);
  if (found === undefined) throw badUsage(`The output format must be one of ${formats.join(", ")}.`, text);
  return found;
}

/** The text of the status in that form. Throws `Refused` when the state directory cannot be read. */
export function statusText(state: StateDir, format: StatusFormat, root: string | null = null): string {
  const status = statusOf(state, root);
  switch (format) {
    case "json":
      return jsonText(status);
    case "jsonl":
      return jsonLine(status);
    case "yaml":
      return yamlText(status);
    case "name":
      return `${status.hostname ?? status.envoy ?? "-"}\n`;
    case "table":
    case "wide":
      return tableOf(status, state, format === "wide");
  }
}

/** The output of `-o json`; docs/schemas/vigo.schema.json is made of this type (CL-17). */
export interface AgentStatus {
  readonly state: "enrolled" | "not enrolled";
  readonly folder: string;
  /** Of the program that was asked. */
  readonly version: string;
  /** The id of the process that uses the folder. */
  readonly process: number | null;
  readonly contact: {
    readonly sinceMs: number;
    /** Null while it is served; else one sentence. */
    readonly trouble: string | null;
  } | null;
  readonly envoy: string | null;
  readonly hostname: string | null;
  /** Its token gave it its name, and it is forgotten when it stays away; else left out. */
  readonly isEphemeral?: true;
  /** Its disk has enrolled on another instance; else left out. */
  readonly isCopy?: true;
  /** `vigo leave` was given since the agent last started; else left out. */
  readonly isLeaving?: true;
  /** The path of a token file that waits to be used; else left out. */
  readonly tokenFile?: string;
  readonly owner: { readonly bolt: string; readonly addresses: readonly string[]; readonly tlsPin: string } | null;
  readonly placement: { readonly fence: number; readonly generation: number } | null;
  readonly fallback: readonly string[];
  readonly policy: { readonly version: number; readonly fingerprint: string | null } | null;
  /** The policy that its bolt serves and this vigo cannot read: it goes on with the one before. */
  readonly refused: { readonly version: number; readonly why: string } | null;
  /** The version that runs apply while the guard has taken `policy` back, 0 for none; else left out. */
  readonly backOn?: number;
  /** Left out while authors are off. */
  readonly authors?: AuthorsStatus;
  /** Its holds, and the freeze that its bolt last named; left out without any. */
  readonly pauses?: readonly Pause[];
  /** The file that a run under way waits for; else left out. */
  readonly download?: RunDownload;
  readonly runsWaiting: number;
  readonly lastRun: {
    readonly number: number;
    readonly startedMs: number;
    readonly ok: number;
    readonly changed: number;
    readonly failed: number;
    readonly skipped: number;
    readonly error: string | null;
  } | null;
}

function statusOf(state: StateDir, root: string | null): AgentStatus {
  const envoy = state.loadEnvoy();
  const place = state.loadPlace();
  const work = new AuthorsGate(state.folder).restore(state.loadWork());
  const authors = authorsStatus(state.folder);
  const pauses = state.holds.inForce();
  const download = notedDownload(state);
  const run = work?.queue.at(-1) ?? work?.last ?? null;
  const policy = work?.policy ?? null;
  const guard = work?.guard;
  const isBack =
    guard?.fingerprint === policy?.catalog?.fingerprint && (guard?.phase === "refusing" || guard?.phase === "trying");
  const assigned = place?.assignment.message ?? null;
  const endpoint = place === null ? null : new OwnerEndpoints().owner(place);
  return {
    state: place === null ? "not enrolled" : "enrolled",
    folder: state.folder,
    version: softwareVersion,
    process: state.lockHolder(),
    contact: state.loadContact(),
    envoy,
    hostname: assigned?.hostname ?? null,
    ...(assigned !== null && isEphemeral(assigned) && { isEphemeral: true }),
    ...(isCopy({ state, root }, place) && { isCopy: true }),
    ...(state.isLeaving() && { isLeaving: true }),
    ...(state.hasTokenFile() && { tokenFile: state.tokenFile }),
    owner: endpoint,
    placement:
      assigned === null ? null : { fence: assigned.placement.fence, generation: assigned.placement.generation },
    fallback: (place?.fallback?.message.endpoints ?? []).map(({ bolt }) => bolt),
    policy: policy === null ? null : { version: policy.version, fingerprint: policy.catalog?.fingerprint ?? null },
    refused: state.loadRefusedPolicy(),
    ...(isBack && { backOn: guard.before.version }),
    ...(authors.state === "off" ? {} : { authors }),
    ...(pauses.length > 0 && { pauses }),
    ...(download !== null && { download }),
    runsWaiting: work?.queue.length ?? 0,
    lastRun: run === null ? null : { number: run.number, startedMs: run.startedMs, ...run.counts, error: run.error },
  };
}

function tableOf(status: AgentStatus, directory: StateDir, isWide: boolean): string {
  const { owner, placement, refused, lastRun, tokenFile } = status;
  const state = status.isEphemeral === true ? `${status.state} as an ephemeral machine` : status.state;
  const idle =
    status.isLeaving === true ? "stopped by vigo leave; to return, run systemctl restart vigo" : "does not run";
  const isRemoved = status.contact?.trouble?.startsWith("ENVOY_REMOVED:") === true;
  const facts: readonly (readonly [string, string])[] = [
    ["state", isRemoved ? `${state}, but then removed from the fleet` : state],
    ...(status.isCopy === true ? [["copy", copyText(directory)] as const] : []),
    ["agent", status.process === null ? idle : `runs, process ${status.process}`],
    ["contact", contactText(status.contact)],
    ...(tokenFile === undefined ? [] : [["token file", `${tokenFile}, until the agent has enrolled from it`] as const]),
    ["folder", status.folder],
    ["key", status.envoy ?? "-"],
    ["hostname", status.hostname ?? "-"],
    ["owner", owner === null ? "-" : `${owner.bolt} at ${owner.addresses.join(", ")}`],
    ["placement", placement === null ? "-" : `fence ${placement.fence}, generation ${placement.generation}`],
    ["fallback", status.fallback.length === 0 ? "-" : status.fallback.join(", ")],
    ["policy", policyText(status)],
    ...(status.authors === undefined ? [] : authorsFacts(status.authors)),
    ...(refused === null ? [] : [["refused", refused.why] as const]),
    ...(status.pauses ?? []).map((pause) => [pauseWord(pause), termsText(pause)] as const),
    ...(status.download === undefined ? [] : [["under way", downloadText(status.download)] as const]),
    ["runs waiting", String(status.runsWaiting)],
    ["last run", lastRun === null ? "-" : runText(lastRun)],
    ["version", status.version],
    ...(isRemoved ? [["next", "to stop applying the last policy, run systemctl disable --now vigo"] as const] : []),
  ];
  return factsText(facts.filter(([label]) => isWide || label !== "placement"));
}

function copyText(state: StateDir): string {
  const { message, next } = copyNotice(state);
  return state.hasTokenFile() ? message : `${message} Next: ${next}`;
}

function policyText({ policy, backOn }: AgentStatus): string {
  if (policy === null) return "-";
  if (backOn === undefined) return `version ${policy.version}, catalog ${policy.fingerprint ?? "none"}`;
  return `${backOn === 0 ? "none" : `version ${backOn}`}, since version ${policy.version} was taken back`;
}

/** `vigo authors`. */
export function authorsText({ folder }: StateDir): string {
  return factsText(authorsFacts(authorsStatus(folder)));
}

function factsText(facts: readonly (readonly [string, string])[]): string {
  return facts.map(([label, text]) => `${`${label}:`.padEnd(14)}${sanitizeForTerminal(text, 2_000)}\n`).join("");
}

function contactText(contact: Contact | null): string {
  if (contact === null) return "-";
  const since = wallText(contact.sinceMs);
  return contact.trouble === null ? `served since ${since}` : `not served since ${since}: ${contact.trouble}`;
}

function runText({
  number,
  startedMs,
  ok,
  changed,
  failed,
  skipped,
  error,
}: NonNullable<AgentStatus["lastRun"]>): string {
  const counts = `${ok} ok, ${changed} changed, ${failed} failed, ${skipped} skipped`;
  return `number ${number} of ${wallText(startedMs)}: ${counts}${error === null ? "" : `; ${error}`}`;
}
