/**
 * Checks that no bolt enrolls a new machine beyond an aggregate license and its grace, by the capped counts that it has
 * received (O3).
 */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { freeTier, mostSeats, termsOf } from "../enrollment/license-terms.ts";
import { hasFewSeats } from "../enrollment/licenses.ts";
import type { Judge, Scene } from "../judge.ts";

/** An enrollment may have been decided this many checks before its answer, which are a second apart. */
const checksBack = 15;

/** What a bolt showed at one check: the seats of its license, and the machines of each member, up to that one's license. */
interface Shown {
  readonly atUs: number;
  readonly seats: number;
  readonly counts: ReadonlyMap<BoltId, number>;
}

export function licenseHolds(scene: Scene): Judge {
  const { world, scenario, history } = scene;
  if (!hasFewSeats(scenario)) return {};
  const bolts = (): SimProcess[] => world.processes.filter(({ config }) => config.licenseMode === "aggregate");
  const shown = new Map<SimProcess, readonly Shown[]>();
  /** Where each permanent machine is served, and since when. */
  const homes = new Map<SimEnvoy, { readonly bolt: BoltId; readonly sinceUs: number }>();
  /** The smallest license that each bolt has had. One that a peer cannot check counts as the free tier. */
  const caps = new Map<BoltId, number>();
  /** The seats of the license that each bolt has started with, or has accepted since. A refused reload installs none. */
  const accepted = new Map<SimProcess, number>();
  const seatsOf = (license: SimProcess["config"]["license"]): number => mostSeats(termsOf(license));

  const viewOf = (server: SimProcess): Shown => {
    const members = server.config.mode === "spanner" ? (server.status()?.bolts ?? []) : [];
    const counts = members.map(({ id, counters: { envoys } }) => {
      return [id, id === server.id ? envoys : Math.min(envoys, caps.get(id) ?? 0)] as const;
    });
    const seats = Math.max(seatsOf(server.config.license), accepted.get(server) ?? 0);
    return { atUs: world.loop.nowUs, seats, counts: new Map(counts) };
  };

  /** A count may be out of date. Only so many of its machines count as have been at that bolt all along. */
  const takenAt = (bolt: BoltId, views: readonly Shown[]): number => {
    const staying = [...homes].filter(
      ([envoy, home]) =>
        home.bolt === bolt && home.sinceUs < (views[0]?.atUs ?? 0) && envoy.placement()?.owner === bolt,
    );
    return Math.min(new Set(staying.map(([{ id }]) => id)).size, ...views.map(({ counts }) => counts.get(bolt) ?? 0));
  };

  return {
    onInput: (server, { type }) => {
      if (type === "start") accepted.set(server, seatsOf(server.config.license));
    },
    onAnswer: ({ to, request }, answer) => {
      if (request.type === "reconfigure" && answer.type === "reconfigured" && !request.dryRun)
        accepted.set(to, seatsOf(request.settings.license));
    },
    check: () => {
      for (const { id, config } of world.processes)
        caps.set(id, Math.min(caps.get(id) ?? freeTier.nodes, termsOf(config.license).nodes));
      for (const server of bolts())
        shown.set(server, [...(shown.get(server) ?? []), viewOf(server)].slice(-checksBack));
    },
    onBoltReply: (envoy, by, request, reply) => {
      if (!envoy.isEphemeral && "nextMs" in reply && homes.get(envoy)?.bolt !== by.id)
        homes.set(envoy, { bolt: by.id, sinceUs: world.loop.nowUs });
      if (request.type !== "enroll" || reply.type !== "enrolled" || request.again || request.renames !== undefined)
        return;
      const owner = bolts().find(({ id }) => id === reply.assignment.message.placement.owner);
      if (owner === undefined || !scene.judges("O3 an enrollment under an aggregate license", !by.isResuming)) return;
      const views = [...(shown.get(owner) ?? []), viewOf(owner)];
      const takeOuts = history.requests.filter((sent) => sent.request.type === "take-out").length;
      const taken = [...caps.keys()].reduce((sum, bolt) => sum + takenAt(bolt, views), -takeOuts);
      if (taken >= Math.max(...views.map(({ seats }) => seats)))
        scene.fail("O3", owner, `enrolls a machine although it knows the license to be full; ${taken} seats are taken`);
    },
  };
}
