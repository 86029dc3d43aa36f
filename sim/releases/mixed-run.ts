/** Installs releases on the servers and agents of a run, and tells the excuses what has happened in it. */
import { Malformed } from "../../src/core/kernel/bytes.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import { matchesText } from "../../src/core/pattern/glob.ts";
import { decodePolicy, policyLevel } from "../../src/core/policy/codec.ts";
import type { AdminRequest } from "../../src/core/protocol/admin.ts";
import type { Checker } from "../invariants/checker.ts";
import type { Violation } from "../invariants/violation.ts";
import type { History } from "../promises/history.ts";
import { AgentInstallation } from "../world/agent-upgrade.ts";
import type { Build } from "../world/build.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { orderIn } from "../world/orders.ts";
import type { SimProcess } from "../world/process.ts";
import type { Installer, SimWorld } from "../world/world.ts";
import { buildsOf } from "./builds.ts";
import { Culprits } from "./culprits.ts";
import { findExcuse, type Circumstances } from "./earlier-excuse.ts";
import { knownFaults, lostAnswer, lostAnswerCodes } from "./known-faults.ts";
import { limits } from "./limits.ts";
import {
  earlierLevel,
  earlierRelease,
  versions,
  type ReleaseName,
  type ReleaseSettings,
} from "../world/release-names.ts";

/** How long the first run of a new agent takes, when its bolt upgrades it. */
const trialUs = 2_000_000;

/** For so many heartbeat intervals a stopped clone of the earlier release hides its original. */
const hiddenIntervals = 20;

/** Within this time, a bolt has told the others of a revocation. */
const spreadUs = 1_000_000;

const excuses = [...limits, ...knownFaults];

/** Gives each server, and each agent that is yet to come, the release that it begins with. */
export function mixReleases(
  { bolts, agents }: ReleaseSettings,
  world: SimWorld,
  checker: Checker,
  history: History,
): void {
  const run = new MixedRun(world, checker);
  checker.excuseFor = (violation) =>
    findExcuse(excuses, `${violation.oracle} ${violation.text}`, run.circumstancesOf(violation, history));
  history.doubts = ({ to, request, answer }) => {
    const mayBeLost = answer?.type === "refused" && lostAnswerCodes.includes(answer.refusal.code);
    if (!mayBeLost || !to.build.isEarlier || orderIn(request)?.dryRun !== false) return false;
    checker.excuse(lostAnswer.excuse);
    return true;
  };
  world.installer = run;
  for (const server of world.processes)
    run.installServer(server, bolts.each[server.name]?.release ?? bolts.release ?? "current");
  world.onNewEnvoy = (envoy) => {
    const own = Object.entries(agents?.each ?? {}).find(([pattern]) => matchesText(pattern, envoy.hostname));
    run.installAgent(envoy, own?.[1].release ?? agents?.release ?? "current");
  };
}

interface Install {
  readonly id: BoltId;
  readonly atUs: number;
  readonly isEarlier: boolean;
  /** Whether the database of the server was empty then. */
  readonly isEmpty: boolean;
}

class MixedRun implements Installer {
  readonly #world: SimWorld;
  readonly #builds: Readonly<Record<ReleaseName, Build>>;
  readonly #installs: Install[] = [];
  readonly #culprits: Culprits;

  constructor(world: SimWorld, checker: Checker) {
    this.#builds = buildsOf(world, checker);
    this.#world = world;
    this.#culprits = new Culprits(world);
  }

  installServer(server: SimProcess, release: ReleaseName): boolean {
    if (server.installed === this.#builds[release]) return false;
    server.installed = this.#builds[release];
    server.config = { ...server.config, softwareVersion: versions[release] };
    if (release === earlierRelease) this.#culprits.onEarlierServer(server);
    const isEmpty = server.disk.saved().rows.length === 0;
    this.#installs.push({
      id: server.id,
      atUs: this.#world.loop.nowUs,
      isEarlier: release === earlierRelease,
      isEmpty,
    });
    return true;
  }

  installAgent(envoy: SimEnvoy, release: ReleaseName): boolean {
    if (envoy.installed === this.#builds[release]) return false;
    envoy.installed = this.#builds[release];
    envoy.installation = new AgentInstallation(versions[release], "works", trialUs);
    if (release === earlierRelease) this.#culprits.onEarlierAgent(envoy);
    return true;
  }

  circumstancesOf(violation: Violation, history: History): Circumstances {
    return { culprits: this.#culprits.of(violation), happened: () => this.#happened(history) };
  }

  #happened({ events, requests, rewinds }: History): string[] {
    const wasEarlier = (server: SimProcess | undefined, atUs: number): boolean =>
      this.#installs.findLast((one) => one.id === server?.id && one.atUs <= atUs)?.isEarlier === true;
    const namesOf = (name: string, server: SimProcess | undefined, atUs: number): string[] =>
      wasEarlier(server, atUs) ? [name, `${name} there`] : [name];
    const ofRewinds = rewinds
      .filter(({ server, atUs }) => this.#world.processes.every((one) => one.id === server.id || wasEarlier(one, atUs)))
      .map(() => "a restore among earlier bolts");
    const ofEvents = events.flatMap((event) => {
      const server = this.#world.processes.find(({ name }) => "bolt" in event && name === event.bolt);
      const name = "do" in event ? event.do : event.fault;
      const goesBackEmpty = ({ id, atUs, isEarlier, isEmpty }: Install): boolean =>
        id === server?.id && atUs > event.at && isEarlier && isEmpty;
      const isInherited = (name === "lose-disk" || name === "wipe") && this.#installs.some(goesBackEmpty);
      const recent = server !== undefined && name === "clone" && this.#isHidden(server, events);
      return [
        ...namesOf(name, server, event.at),
        ...(recent ? namesOf("a recent clone", server, event.at) : []),
        ...(isInherited ? ["going back without a database"] : []),
      ];
    });
    const isUnspread = (id: BoltId, sinceUs: number): boolean =>
      this.#world.loop.nowUs <= sinceUs + spreadUs ||
      rewinds.some(({ server, atUs }) => server.id === id && atUs >= sinceUs && atUs <= sinceUs + spreadUs);
    const ofRequests = requests.flatMap(({ request, to, sentUs, answer }) => [
      ...namesOf(request.type, to, sentUs),
      ...(answer?.type === "refused" ? namesOf(`refused ${request.type}: ${answer.refusal.code}`, to, sentUs) : []),
      ...(request.type === "config-publish" && isTooNew(request) ? ["a later level"] : []),
      ...(answer?.type === "token-revoked" && isUnspread(answer.token.issuer, sentUs)
        ? namesOf("a revocation that has not spread", to, sentUs)
        : []),
      ...(answer?.type === "taken-out"
        ? this.#world.processes
            .filter(({ name }) => answer.missing.includes(name))
            .flatMap((server) => namesOf("a missed removal", server, sentUs))
        : []),
    ]);
    const laterUs = requests.find(({ request }) => request.type === "config-publish" && isTooNew(request))?.sentUs;
    const hasGoneBack = this.#world.processes.some(({ id }) => {
      const last = this.#installs.findLast((one) => one.id === id);
      return last?.isEarlier === true && last.atUs > (laterUs ?? Infinity);
    });
    return [...ofEvents, ...ofRequests, ...ofRewinds, ...(hasGoneBack ? ["going back from a later level"] : [])];
  }

  /** Whether a step has ended a clone of this server within the time for which peers hold on to its heartbeat. */
  #isHidden(original: SimProcess, events: History["events"]): boolean {
    const { processes, loop } = this.#world;
    const clones = processes.flatMap((one) => (one !== original && one.id === original.id ? one.name : []));
    const sinceUs = loop.nowUs - hiddenIntervals * original.config.tier1Us;
    return events.some((event) => event.at >= sinceUs && "bolt" in event && clones.some((name) => name === event.bolt));
  }
}

function isTooNew({ policy: bytes, staging }: Extract<AdminRequest, { type: "config-publish" }>): boolean {
  const policy = decodePolicy(bytes);
  return staging === "staged" || (!(policy instanceof Malformed) && policyLevel(policy) > earlierLevel);
}
