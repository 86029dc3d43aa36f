/** `doctor`: checks for common problems and says what to do. Exit 1 when a check fails. */
import { statSync } from "node:fs";
import type { Command } from "commander";
import type { Column } from "../../adapters/terminal/listing.ts";
import { diskText } from "../../adapters/terminal/status-listing.ts";
import { timeAdvice, timeWarning } from "../../adapters/terminal/license-time.ts";
import { ageText, countText } from "../../adapters/terminal/amount-text.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { BoltJson, StatusJson } from "../../adapters/terminal/status-json.ts";
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import { quoted } from "../../core/kernel/text.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { inspectSecrets } from "../../adapters/os/secrets.ts";
import { attachList, withExample } from "./actions.ts";
import { readLicenses } from "./license-commands.ts";
import { localConfig, localPin } from "./local-server.ts";
import { lackText, refusedAbove } from "./policy-commands.ts";
import { answerOf, refusalIn } from "./session.ts";
import type { Session } from "./session.ts";
import { askStatus } from "./status.ts";
import type { VerbOutputs } from "./verb-outputs.ts";
import type { CliHost } from "./host.ts";
import { duplicateAdvice, duplicateText } from "../../adapters/terminal/duplicate-text.ts";
import { shortNameWarning } from "./short-name.ts";

/** The result of one check. */
export interface Finding {
  readonly check: string;
  readonly result: "ok" | "warning" | "failed";
  readonly says: string;
  readonly next: string;
}

const columns: readonly Column<Finding>[] = [
  { name: "CHECK", of: ({ check }) => check },
  {
    name: "RESULT",
    of: ({ result }) => result,
    tone: ({ result }) => (result === "ok" ? "good" : result === "warning" ? "warning" : "bad"),
  },
  { name: "SAYS", of: ({ says }) => says },
  { name: "NEXT", of: ({ next }) => next },
];

const dialMs = 2_000;
/** With a larger difference, beacons look old or from the future. */
const skewMaxMs = 5_000;

export function addDoctor(root: Command, host: CliHost): void {
  const command = root
    .command("doctor")
    .description("Check configuration, file modes, license, ports, multicast, clocks and peers, and say what to do.");
  withExample(command, "vigocli doctor", "vigocli doctor --filter result=failed");
  attachList(command, host, async (session) => {
    const isLocal = session.options.server === undefined;
    const answer = await statusOf(session);
    const time = answer.status === null ? null : await timeFinding(session);
    const local = isLocal ? localFindings(session, time?.nowMs) : { findings: [], config: null };
    const findings = [...local.findings, answer.finding];
    if (answer.status !== null) {
      findings.push(diskFinding(answer.status, local.config), await policyFinding(session));
      if (time !== null) findings.push(time.finding);
      findings.push(...duplicateFindings(answer.status), ...(await spannerFindings(answer.status, host)));
    } else if (local.config !== null) findings.push(await portFinding(local.config, host));
    const failed = findings.filter(({ result }) => result === "failed");
    const healthy = failed.length === 0;
    session.show({
      rows: findings,
      columns,
      nameOf: ({ check }) => check,
      json: (rows): VerbOutputs["doctor"] => ({ healthy, findings: rows }),
      changeKey: findings.map(({ check, result }) => `${check} ${result}`).join(", "),
    });
    if (healthy) return;
    const message = `${failed.length} of ${findings.length} checks failed.`;
    const value = failed.map(({ check }) => check).join(", ");
    throw new Refused({ code: "CHECKS_FAILED", message, value, next: "see the column NEXT" });
  });
}

function ok(check: string, says: string): Finding {
  return { check, result: "ok", says, next: "" };
}

function failedBy(check: string, { code, message, value, next }: Refusal): Finding {
  const about = value === undefined ? "" : ` (${value})`;
  return { check, result: "failed", says: `${code}: ${message}${about}`, next: next ?? "" };
}

/** A warning when the server uses a later time than its clock, which ends licenses and tokens early. */
async function timeFinding(session: Session): Promise<{ finding: Finding; nowMs: number } | null> {
  const answer = await session.ask("licence", {}).catch(refusalIn);
  if (!("answer" in answer)) return null;
  const { licence: license } = answerOf(answer, "licence");
  const says = timeWarning(license);
  if (says === null) return null;
  return { finding: { check: "time", result: "warning", says, next: timeAdvice }, nowMs: license.nowMs };
}

function localFindings(
  session: Session,
  judgedMs?: number,
): { readonly findings: Finding[]; readonly config: ServerConfig | null } {
  const { options, host } = session;
  const findings: Finding[] = [];
  let config: ServerConfig | null = null;
  const look = (check: string, work: () => string): void => {
    try {
      findings.push(ok(check, work()));
    } catch (caught) {
      if (!(caught instanceof Refused)) throw caught;
      findings.push(failedBy(check, caught.refusal));
    }
  };
  look("config", () => {
    config = localConfig(options, host);
    return config.file ?? "no server.yaml: every default holds";
  });
  const found = config as ServerConfig | null;
  if (found === null) return { findings, config: null };
  look("file modes", () => {
    // Run by root, the check expects the user of the server, who owns the folder.
    const owner = statSync(found.dataDir, { throwIfNoEntry: false })?.uid;
    const [first, ...others] = inspectSecrets(found.dataDir, owner);
    if (first === undefined) return `secrets under ${found.dataDir} are for the server alone`;
    const next = [first, ...others].flatMap((refusal) => refusal.next ?? []).join(" && ");
    throw new Refused({ ...first, next });
  });
  look("certificate", () => `pin ${localPin(found)}`);
  look("licence", () => {
    const { inForce } = readLicenses(found, judgedMs ?? host.nowMs());
    if (!inForce.ok) throw new Refused(inForce.refusal);
    const { tier, nodes, isCurrent } = inForce.value;
    if (isCurrent) return `${tier}, ${countText(nodes, "node")}`;
    const message = "The license in force has expired; new enrollments are blocked.";
    throw new Refused({ code: "LICENSE_EXPIRED", message, next: "vigocli license install FILE" });
  });
  return { findings, config: found };
}

async function statusOf(session: Session): Promise<{ readonly finding: Finding; readonly status: StatusJson | null }> {
  const status = await askStatus(session).catch(refusalIn);
  if ("code" in status) return { finding: failedBy("server", status), status: null };
  return { finding: ok("server", `${status.name} answers`), status };
}

/** A failed disk refuses every change until it recovers; reads go on. */
function diskFinding({ storeFailed }: StatusJson, config: ServerConfig | null): Finding {
  if (storeFailed === null) return ok("disk", "takes writes");
  const place = config === null ? "its data_dir" : quoted(config.dataDir);
  const look = {
    full: `df -h ${place}; make room, a tenth of the disk or 128 MiB`,
    "read-only": `findmnt -T ${place}; mount it writable`,
    fsync: "dmesg | tail; mend or replace the disk",
    stopped: "look at the log of vigosrv",
  }[storeFailed];
  const says = `is ${diskText(storeFailed)}`;
  return { check: "disk", result: "failed", says, next: `${look}; vigosrv then goes on by itself` };
}

/** Whether agents get the latest published policy. No bolt serves one beyond the limits of its build (PO-17). */
async function policyFinding(session: Session): Promise<Finding> {
  const check = "policy";
  const answer = await session.ask("config-history", {}).catch(refusalIn);
  if (!("answer" in answer)) return failedBy(check, answer);
  const { versions } = answerOf(answer, "policy-history");
  const live = versions.findLast(({ isLive }) => isLive)?.version ?? null;
  const refused = refusedAbove(versions, live ?? 0).at(-1);
  const lacks = versions.findLast(({ isLive }) => isLive)?.lacks;
  if (refused === undefined && lacks !== undefined && lacks.why !== null) {
    const next = "make room if its disk is full; start a bolt that has the file, or publish it again from stacks/";
    return { check, result: "failed", says: lackText(lacks), next };
  }
  if (refused === undefined) return ok(check, live === null ? "nothing was published" : `version ${live} is live`);
  const instead = live === null ? "nothing" : `version ${live}`;
  const says = `no bolt may serve version ${refused.version}, so agents get ${instead}: ${refused.refusedFor ?? ""}`;
  return { check, result: "failed", says, next: "mend it in stacks/; vigocli config validate; vigocli config publish" };
}

/** When the server does not answer: whether another program uses its port. */
async function portFinding({ apiListen }: ServerConfig, host: CliHost): Promise<Finding> {
  const { port } = apiListen;
  const isTaken = port !== 0 && (await host.dial(apiListen.host ?? "127.0.0.1", port, dialMs));
  const check = `port ${port}`;
  if (!isTaken) return { check, result: "failed", says: "nothing listens there", next: "start vigosrv" };
  return {
    check,
    result: "warning",
    says: "something listens there that does not answer as this server",
    next: `ss -ltnp 'sport = :${port}'`,
  };
}

async function spannerFindings(status: StatusJson, host: CliHost): Promise<Finding[]> {
  if (status.mode === "standalone") return [ok("phase", "standalone: no spanner to check"), ...nameFindings(status)];
  const peers = status.bolts.filter((bolt) => !bolt.marks.includes("this bolt"));
  const reached = await Promise.all(peers.map((peer) => peerFinding(peer, host)));
  return [
    phaseFinding(status),
    ...nameFindings(status),
    multicastFinding(status),
    ...contestFindings(status),
    ...peers.map(skewFinding),
    ...reached,
  ];
}

function phaseFinding({ phase, phaseWhy }: StatusJson): Finding {
  if (phase === "member") return ok("phase", phase);
  const isOut = phase === "left" || phase === "removed";
  const out = "to join again: stop vigosrv, then vigocli spanner identity --new";
  const first = "vigocli spanner init, or vigocli spanner bolt join";
  const next = isOut ? out : phase === "unadmitted" ? first : "vigocli spanner status";
  return { check: "phase", result: "warning", says: `${phase}: ${phaseWhy}`, next };
}

function nameFindings({ bolts }: StatusJson): Finding[] {
  const warning = shortNameWarning(bolts.find(({ marks }) => marks.includes("this bolt"))?.addresses.grpc);
  return warning === null ? [] : [{ check: "hostname", result: "warning", ...warning }];
}

function duplicateFindings({ duplicates = [] }: StatusJson): Finding[] {
  return duplicates.map((one) => {
    const says = `duplicate: ${duplicateText(one)}`;
    return { check: `envoy ${one.hostname}`, result: "warning", says, next: duplicateAdvice };
  });
}

function multicastFinding({ multicastWorks }: StatusJson): Finding {
  if (multicastWorks === null) return ok("multicast", "switched off, or no peer to hear");
  if (multicastWorks) return ok("multicast", "other bolts are heard by it");
  const next = "fine across routers; else look at firewalls and spanner.transport.interface";
  return {
    check: "multicast",
    result: "warning",
    says: "no other bolt is heard by it; streams are used instead",
    next,
  };
}

function contestFindings({ contested, alarms, foreign }: StatusJson): Finding[] {
  const count = contested.length + alarms.length + foreign.length;
  if (count === 0) return [ok("roster", "no pattern conflicts, no alarms")];
  const [contests, alarmed] = [countText(contested.length, "pattern conflict"), countText(alarms.length, "alarm")];
  const says = `${contests}, ${alarmed}, ${countText(foreign.length, "foreign spanner")}`;
  return [{ check: "roster", result: "warning", says, next: "vigocli spanner status" }];
}

function skewFinding({ name, skewMs }: BoltJson): Finding {
  const check = `clock of ${name}`;
  if (skewMs === null) return ok(check, "not known yet");
  if (Math.abs(skewMs) <= skewMaxMs) return ok(check, `differs by ${ageText(Math.abs(skewMs))}`);
  const says = `is ${ageText(Math.abs(skewMs))} ${skewMs > 0 ? "ahead" : "behind"}`;
  return { check, result: "warning", says, next: "check the time service on both (timedatectl)" };
}

async function peerFinding(peer: BoltJson, host: CliHost): Promise<Finding> {
  const check = `peer ${peer.name}`;
  const addresses = peer.addresses.grpc;
  if (addresses.length === 0)
    return { check, result: "warning", says: "its address is not known", next: "vigocli spanner bolt show" };
  const open = await firstOpen(addresses, host);
  if (open !== null) {
    const isSilent = peer.marks.includes("stale") || peer.marks.includes("never heard");
    if (!isSilent) return ok(check, `${open} is open, last seen ${ageText(peer.ageMs)} ago`);
    const next = "look at its log; check that both clocks and spanner ids agree";
    return { check, result: "warning", says: `${open} is open, but its last heartbeat is old`, next };
  }
  const repoint = `vigocli spanner bolt repoint ${peer.name} --address HOST:PORT`;
  const next = `is vigosrv running there, and the port open? If it moved: ${repoint}`;
  return { check, result: "failed", says: `${addresses.join(", ")} takes no connection`, next };
}

async function firstOpen(addresses: readonly string[], host: CliHost): Promise<string | null> {
  for (const address of addresses) {
    const [, name, port] = /^\[?([^\]]+)\]?:(\d+)$/u.exec(address) ?? [];
    if (name !== undefined && (await host.dial(name, Number(port), dialMs))) return address;
  }
  return null;
}
