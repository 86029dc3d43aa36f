/**
 * The installed program of a simulated agent, and its upgrade, with the requests of `vigo`. Also the archives of the
 * agent that are installed with a simulated server.
 *
 *   ordered --"started"--> offer --allowed--> fetched in parts --trial--> restarted, or "failed"
 */
import { Downloads } from "../../src/core/agent/downloads.ts";
import type { Trust } from "../../src/core/authors/judge.ts";
import { judgeProgram } from "../../src/core/authors/programs.ts";
import type { AgentReply, AgentRequest } from "../../src/core/fleet-model/agent.ts";
import {
  upgradeLimits,
  whyNotUpgradable,
  type UpgradeOffer,
  type UpgradeState,
} from "../../src/core/fleet-model/upgrade.ts";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import type { FileOperation, FileOutcome } from "../../src/core/protocol/files.ts";
import { downloadPorts } from "./agent-errands.ts";

/** How an upgrade of an agent goes. `boasts`: it says that it has upgraded, and has not. */
export const upgradeFates = ["works", "fails", "hangs", "boasts", "is a package", "has no archive"] as const;
export type UpgradeFate = (typeof upgradeFates)[number];

const archiveKind = "linux-x64";
/** An archive has three parts, the last one shorter. */
const partBytes = 100;
const archiveBytes = 250;

export function archiveOf(version: string): { readonly digest: string; readonly bytes: Uint8Array } {
  const bytes = encodeUtf8(`the agent ${version}; `.repeat(archiveBytes)).slice(0, archiveBytes);
  return { digest: sha256Hex(bytes), bytes };
}

/** Reads the archive of a server with this version. */
export function readArchive(
  version: string,
  operation: Extract<FileOperation, { type: "find-program" | "read-program" }>,
): FileOutcome {
  const { digest, bytes } = archiveOf(version);
  if (operation.type === "find-program")
    return operation.kind === archiveKind ? { type: "done", program: { digest, size: bytes.length } } : missing;
  const part = bytes.slice(operation.from, operation.from + partBytes);
  return operation.digest === digest ? { type: "done", bytes: part } : missing;
}

const missing: FileOutcome = { type: "missing" };

/** The agent that is being upgraded. Once it has crashed, it calls nothing back. */
export interface UpgradingAgent {
  readonly hostname: Hostname;
  /** Rises with each start of the agent. */
  readonly life: number;
  /** Null while it has no authors. */
  trust(): Trust | null;
  /** Asks the bolt that gave the order. */
  ask(request: AgentRequest, done: (reply: AgentReply | null) => void): void;
  after(delayUs: number, action: () => void): void;
  nowMs(): number;
  restart(): void;
}

export class AgentInstallation {
  version: string;
  /** Told of each switch to a new program. */
  onSwitch: ((offer: UpgradeOffer, trust: Trust | null) => void) | null = null;
  readonly #fate: UpgradeFate;
  readonly #trialUs: number;
  /** The life of the agent in which an upgrade is under way; null without one. */
  #busyIn: number | null = null;

  constructor(version: string, fate: UpgradeFate, trialUs: number) {
    this.version = version;
    this.#fate = fate;
    this.#trialUs = trialUs;
  }

  /** Puts its version into a check-in. */
  stamp(request: AgentRequest): AgentRequest {
    if (request.type !== "check-in" || request.software === undefined) return request;
    return { ...request, software: { ...request.software, version: this.version } };
  }

  onOrder(agent: UpgradingAgent): void {
    if (this.#busyIn === agent.life) return;
    if (this.#fate === "is a package") return this.#end(agent, "skipped", "it was installed by apt");
    this.#busyIn = agent.life;
    let isOver = false;
    const end = (state: UpgradeState, why: string): void => {
      isOver = true;
      this.#end(agent, state, why);
    };
    const keepTelling = (): void =>
      agent.after(upgradeLimits.progressMs * 1_000, () => {
        if (isOver) return;
        this.#tell(agent, "started", "");
        keepTelling();
      });
    keepTelling();
    this.#tell(agent, "started", "", (reply) => {
      if (reply?.type !== "upgrade") return end("failed", "its bolt offers nothing");
      const why = this.#whyNot(reply, agent);
      if (why !== null) return end("failed", why);
      fetchArchive(agent, reply, (isWhole) => {
        if (!isWhole) end("failed", "the archive did not come whole");
        else if (this.#fate !== "hangs") agent.after(this.#trialUs, () => this.#afterTrial(agent, reply, end));
      });
    });
  }

  #afterTrial(agent: UpgradingAgent, offer: UpgradeOffer, end: (state: UpgradeState, why: string) => void): void {
    if (this.#fate === "boasts") return end("upgraded", "");
    const why = this.#fate === "fails" ? `its trial of ${offer.version} failed` : this.#whyNot(offer, agent);
    if (why !== null) return end("failed", why);
    this.onSwitch?.(offer, agent.trust());
    this.version = offer.version;
    agent.restart();
  }

  #whyNot({ version, digest, signing }: UpgradeOffer, agent: UpgradingAgent): string | null {
    const trust = agent.trust();
    const unsigned = trust === null ? null : judgeProgram(trust, signing?.release ?? null, digest, agent.hostname);
    return whyNotUpgradable(this.version, version) ?? unsigned;
  }

  #end(agent: UpgradingAgent, state: UpgradeState, why: string): void {
    this.#busyIn = null;
    this.#tell(agent, state, why);
  }

  #tell(agent: UpgradingAgent, state: UpgradeState, why: string, done = (_: AgentReply | null): void => {}): void {
    agent.ask({ type: "upgrade", kind: this.#fate === "has no archive" ? "plan9" : archiveKind, state, why }, done);
  }
}

function fetchArchive(agent: UpgradingAgent, { digest, size }: UpgradeOffer, done: (isWhole: boolean) => void): void {
  const ports = downloadPorts({ ...agent, bolts: [(request, onReply) => agent.ask(request, onReply)] });
  const downloads = new Downloads({ ...ports, isOwnUp: true, partBytes });
  downloads.fetch({ path: "the agent", digest, size }, [], ({ type }) => done(type === "whole"));
}
