/**
 * The theme `enrollment` of random scenarios: tokens that are kept and used later, rightly and wrongly; machines that
 * are taken out, reinstalled, renamed and enrolled again; licenses with few seats; backups and restores.
 */
import type { Server } from "../actors.ts";
import {
  at,
  marked,
  momentAfter,
  momentText,
  type EventGenerator,
  type TimedEvent,
  type EventGroup,
  type EventInput,
  type GeneratorContext,
} from "../event-group.ts";
import { ifItFits } from "../swarm.ts";
import type { Theme } from "../theme.ts";
import { licensePlan } from "./licenses.ts";

/** A token that an earlier group makes. It is for the hostnames that begin with its name. */
interface PlannedToken {
  readonly name: string;
  readonly maker: string;
  readonly uses: number;
  /** The bolt under whose domain most of its machines are named, so that they exhaust its count there. */
  readonly owner: string;
}

const anyBolt = ({ actors, random }: GeneratorContext): string => random.pick(actors.members()).name;
const anyEnvoy = ({ actors, random }: GeneratorContext): string | undefined =>
  random.pickAny([...actors.envoys.keys()]);

/** A pause between two steps of a group: often within one commit or call, sometimes long enough for news to spread. */
function laterMs({ random }: GeneratorContext, fromMs: number): number {
  return fromMs + random.between(1, random.pick([10, 2_000, 30_000, 60_000]));
}

/** The generators of one scenario, which share its tokens. */
class EnrollmentEvents {
  readonly #tokens: PlannedToken[] = [];
  #names = 0;

  /** Plans a token, and gives the step that makes it a second before this moment. */
  #newToken(context: GeneratorContext, hostnames?: string): readonly [PlannedToken, TimedEvent] {
    const { random, nowMs } = context;
    const maker = anyBolt(context);
    const owner = random.percent(50) ? maker : anyBolt(context);
    const token = { name: `t${++this.#names}x${nowMs}`, maker, uses: random.pick([1, 1, 2, 3, 5]), owner };
    const { name: as, uses } = token;
    const ttl = random.pick(["1m", "2m", "1d", "1d", "30d"]);
    if (hostnames === undefined) this.#tokens.push(token);
    return [
      token,
      at(nowMs - 1_000, { do: "make-token", on: maker, as, hostnames: hostnames ?? `${as}-*`, uses, ttl }),
    ];
  }

  /** New machines for a token; now and then with a hostname that it is not for, or that no bolt claims. */
  #use(context: GeneratorContext, { name, owner }: PlannedToken, atMs: number, envoys: number): TimedEvent {
    const { actors, random } = context;
    const bolt = random.percent(80) ? owner : anyBolt(context);
    const domain = random.percent(4) ? "example.org" : `${bolt}.example.com`;
    const hostname = `${random.percent(8) ? "other" : name}-${++this.#names}-{n}.${domain}`;
    if (atMs <= context.nowMs) actors.envoys.set(hostname.replace("{n}", "1"), bolt);
    const via = random.percent(60) ? { via: anyBolt(context) } : {};
    return at(atMs, { do: "enroll-with", enrollment_token: name, hostname, envoys, ...via });
  }

  #revoke(context: GeneratorContext, { name, maker }: PlannedToken, atMs: number): TimedEvent {
    const { random } = context;
    const how = { by_text: random.percent(40), digits: random.pick([1, 12, 64, 64]) };
    const on = random.percent(40) ? maker : anyBolt(context);
    return at(atMs, { do: "revoke-token", on, enrollment_token: name, ...how });
  }

  #takeOut(context: GeneratorContext, envoy: string, atMs: number, replace = context.random.percent(30)): TimedEvent {
    const { actors, random } = context;
    const on = (random.percent(50) ? actors.envoys.get(envoy) : undefined) ?? anyBolt(context);
    return at(atMs, { do: "take-out", on, envoy, replace, by_key: random.percent(25) });
  }

  readonly madeAndUsed: EventGenerator = (context) => {
    const { random, nowMs } = context;
    const [token, made] = this.#newToken(context);
    const first = this.#use(context, token, nowMs, random.between(1, token.uses + 1));
    return [made, first, this.#use(context, token, laterMs(context, nowMs), random.between(1, 2))];
  };

  readonly usedLater: EventGenerator = (context) => {
    const token = context.random.pickAny(this.#tokens);
    return token === undefined ? null : [this.#use(context, token, context.nowMs, context.random.between(1, 2))];
  };

  readonly revoked: EventGenerator = (context) => {
    const { random, nowMs } = context;
    const older = random.percent(50) ? random.pickAny(this.#tokens) : undefined;
    const [token, ...made] = older === undefined ? this.#newToken(context) : [older];
    return [...made, this.#revoke(context, token, nowMs), this.#use(context, token, laterMs(context, nowMs), 1)];
  };

  /** A token is revoked by its text while its maker is off. */
  readonly revokedForMaker: EventGenerator = (context) => {
    const { actors, random, nowMs, faultsEndMs } = context;
    const [token, made] = this.#newToken(context);
    const maker = actors.idle(nowMs).find(({ name }) => name === token.maker);
    const on = maker === undefined ? undefined : random.pickAny(actors.others(maker))?.name;
    const endMs = nowMs + 6_000;
    if (maker === undefined || on === undefined || endMs > faultsEndMs) return [made];
    maker.busyUntilMs = endMs;
    const revoke = { do: "revoke-token", on, enrollment_token: token.name, by_text: true } as const;
    return [
      made,
      at(nowMs, { fault: "crash", bolt: maker.name, until: momentText(endMs) }),
      at(nowMs + 500, random.percent(50) ? { ...revoke, dry_run: "first" } : revoke),
      this.#use(context, token, laterMs(context, nowMs + 500), 1),
    ];
  };

  /** After a restore an operator ends the warning of the shortened journal at a witness, which then restarts. */
  #verified({ actors, random, nowMs, faultsEndMs }: GeneratorContext, restoredMs: number): TimedEvent[] {
    const witness = random.pickAny(actors.idle(nowMs));
    const endMs = restoredMs + 12_000;
    if (witness === undefined || endMs > faultsEndMs || random.percent(60)) return [];
    witness.busyUntilMs = endMs;
    return [
      at(endMs - 4_000, { do: "verify-journals", on: witness.name, since: momentText(endMs - 5_000) }),
      at(endMs, { fault: "restart", bolt: witness.name }),
    ];
  }

  readonly asked: EventGenerator = (context) => {
    const { random, nowMs } = context;
    const on = anyBolt(context);
    const name = random.pickAny(this.#tokens)?.name ?? "none";
    const wrong = random.pick([{ uses: 0 }, { uses: 100_001 }, { hostnames: "a b" }]);
    const event = random.pick<EventInput>([
      { do: "list-tokens", on },
      { do: "list-tokens", on },
      { do: "list-expected", on },
      { do: "token-uses", on, enrollment_token: name },
      { do: "make-token", on, as: "wrong", hostnames: "*", ...wrong },
    ]);
    return [at(nowMs, event)];
  };

  /** A machine is taken out, and perhaps enrolls again with its key. */
  readonly takenOut: EventGenerator = (context) => {
    const { random, nowMs } = context;
    const envoy = anyEnvoy(context);
    if (envoy === undefined) return null;
    const out = random.percent(85) ? [this.#takeOut(context, envoy, nowMs)] : [];
    if (out.length > 0 && random.percent(40)) return out;
    const [{ name }, made] = this.#newToken(context, envoy);
    const again = { do: "enroll-again", enrollment_token: name, envoys: envoy, via: anyBolt(context) } as const;
    return [...out, made, at(laterMs(context, nowMs), again)];
  };

  /** Another key asks for a hostname, mostly after the operator has freed it, and with the same token if possible. */
  readonly reinstalled: EventGenerator = (context) => {
    const { random, nowMs } = context;
    const hostname = anyEnvoy(context);
    if (hostname === undefined) return null;
    const own = this.#tokens.find(({ name }) => hostname.startsWith(`${name}-`));
    const [{ name }, ...made] = own === undefined ? this.#newToken(context, hostname) : [own];
    const out = random.percent(70) ? [this.#takeOut(context, hostname, nowMs, random.percent(70))] : [];
    const how = { via: anyBolt(context), reinstalled: random.percent(50) };
    return [
      ...made,
      ...out,
      at(laterMs(context, nowMs), { do: "enroll-with", enrollment_token: name, hostname, ...how }),
    ];
  };

  /** A machine asks for a free or a taken hostname, and another machine perhaps for the one that it leaves. */
  readonly renamed: EventGenerator = (context) => {
    const { actors, random, nowMs } = context;
    const envoys = anyEnvoy(context);
    if (envoys === undefined) return null;
    const isForAll = random.percent(60);
    const [{ name, owner }, made] = this.#newToken(context, isForAll ? "*" : undefined);
    const fresh = `${random.percent(85) ? name : "other"}-renamed.${owner}.example.com`;
    const hostname = (isForAll && random.percent(25) ? anyEnvoy(context) : undefined) ?? fresh;
    if (hostname === fresh) actors.envoys.set(hostname, owner);
    const rename = at(nowMs, { do: "rename-with", enrollment_token: name, envoys, hostname });
    const heir = at(laterMs(context, nowMs), { do: "enroll", on: anyBolt(context), hostname: envoys });
    return random.percent(50) ? [made, rename, heir] : [made, rename];
  };

  /** What is taken away between a backup and its restore has to stay away. */
  readonly restored: EventGenerator = (context) => {
    const { actors, random, nowMs } = context;
    const [token, made] = this.#newToken(context);
    const bolt = random.pick([token.maker, token.owner]);
    const restoredMs = momentAfter(context, 2_000, random.pick([10_000, 90_000, 90_000]));
    const server = actors.idle(nowMs).find(({ name, sinceMs }) => name === bolt && sinceMs === 0);
    if (server === undefined || restoredMs < nowMs + 2_000) return [made];
    server.busyUntilMs = restoredMs;
    actors.diskLostMs.set(bolt, restoredMs);
    const backup = `at-${nowMs}`;
    const meanwhile = (): number => random.between(nowMs + 1, random.pick([nowMs + 1_500, restoredMs - 1]));
    const envoy = random.pickAny([...actors.envoys].filter(([, by]) => by === bolt))?.[0];
    const events = [
      made,
      at(nowMs, { do: "backup", bolt, as: backup }),
      random.percent(50)
        ? this.#revoke(context, token, meanwhile())
        : this.#use(context, token, meanwhile(), token.uses),
      at(restoredMs, { do: "restore", bolt, backup, keep_config: random.percent(50), data_lost: random.percent(50) }),
      this.#use(context, token, laterMs(context, restoredMs), 1),
      ...this.#verified(context, restoredMs),
    ];
    if (envoy === undefined) return events;
    const outMs = meanwhile();
    const heir = at(outMs + 500, { do: "enroll", on: bolt, hostname: envoy });
    return [...events, this.#takeOut(context, envoy, outMs), ...(random.percent(50) ? [heir] : [])];
  };

  /** A bolt is cut off and declared dead. Meanwhile machines are taken out, and hostnames given, on either side. */
  readonly twoHistories: EventGenerator = (context) => {
    const { actors, random, nowMs, faultsEndMs } = context;
    const envoy = anyEnvoy(context);
    const server = actors.idle(nowMs).find(({ name }) => name === actors.envoys.get(envoy ?? ""));
    const other = server === undefined ? undefined : random.pickAny(actors.others(server))?.name;
    const endMs = momentAfter(context, 40_000, 90_000);
    if (envoy === undefined || server === undefined || other === undefined || endMs < nowMs + 25_000) return null;
    server.busyUntilMs = endMs;
    const { name: bolt } = server;
    const until = momentText(endMs);
    const outMs = nowMs + random.between(100, 3_000);
    const gone = random.percent(50) ? [] : [at(outMs + 500, { fault: "power-cut", bolt, until })];
    const returnMs = random.percent(50) ? endMs + random.between(1_000, 20_000) : faultsEndMs + 30_000;
    return [
      at(nowMs, { fault: "isolate", bolts: bolt, until }),
      at(outMs, { do: "take-out", on: bolt, envoy }),
      ...gone,
      at(nowMs + random.between(18_000, 24_000), { do: "takeover", on: other, bolt }),
      at(returnMs, { do: "return", on: other, bolt }),
      at(returnMs + 5_000, { do: "rebalance", on: other }),
    ];
  };

  /** A machine enrolls at a bolt that is cut off. That bolt is removed, and an operator may admit the machine. */
  readonly stranger: EventGenerator = (context) => {
    const { actors, random, world, nowMs } = context;
    const server = random.pick(actors.removable(nowMs));
    if (world.shape !== "spanner") return null;
    server.phase = "gone";
    const { name: bolt } = server;
    const on = actors.anchor.name;
    const envoy = `stranger${nowMs}.${bolt}.example.com`;
    const admitted = [6, 10].map((intervals) =>
      at(nowMs + 5_000 + intervals * Math.min(world.checkinMs, 20_000), {
        do: "admit-envoy",
        on: anyBolt(context),
        envoy,
      }),
    );
    return [
      at(nowMs, { fault: "isolate", bolts: bolt, until: momentText(nowMs + 4_000) }),
      at(nowMs + 100, { do: "enroll", on: bolt, hostname: envoy }),
      at(nowMs + 3_000, { fault: "power-cut", bolt }),
      at(nowMs + 5_000, { do: "remove", on, bolt, recovery: true }),
      at(context.faultsEndMs + 30_000, { do: "remove", on, bolt, recovery: true }),
      ...(random.percent(70) ? admitted : []),
    ];
  };

  /** Machines are taken out at a bolt which is then removed as stolen, and their removals are undone. */
  readonly undone: EventGenerator = (context) => {
    const { actors, random, world, nowMs, faultsEndMs } = context;
    const server = random.pick(actors.removable(nowMs));
    const { name: bolt } = server;
    const [envoy] = random.pick([...actors.envoys].filter(([, by]) => by !== bolt));
    if (world.shape !== "spanner") return null;
    server.phase = "gone";
    const on = actors.anchor.name;
    const cut = `theft-${nowMs}`;
    const removedMs = laterMs(context, nowMs + 1_000);
    const earlier = anyEnvoy(context) ?? envoy;
    return [
      ...(random.percent(60) ? [at(nowMs - 1_000, { do: "take-out", on: bolt, envoy: earlier })] : []),
      ...marked(context, bolt, cut, nowMs),
      at(nowMs + 100, { do: "take-out", on: bolt, envoy }),
      ...(random.percent(25) ? [at(nowMs + 600, { do: "enroll", on, hostname: envoy })] : []),
      at(removedMs, { do: "remove", on, bolt, recovery: true }),
      at(removedMs + 500, { fault: "power-cut", bolt }),
      at(removedMs + 1_000, {
        do: "undo-removals",
        on,
        bolt,
        cut,
        ...(random.percent(50) && { within: "36500d" }),
        ...(random.percent(50) && { dry_run: "first" }),
      }),
      at(Math.max(removedMs, faultsEndMs) + 30_000, { do: "remove", on, bolt, recovery: true }),
    ];
  };

  /** The bolt that has undone the removal of a machine is removed too, before that machine is back. */
  readonly undoneInVain: EventGenerator = (context) => {
    const { actors, random, world, nowMs, faultsEndMs } = context;
    const first = random.pick(actors.removable(nowMs));
    const second = random.pick(actors.removable(nowMs).filter((one) => one !== first));
    const on = actors.anchor.name;
    const [envoy] = random.pick([...actors.envoys].filter(([, by]) => by === on));
    if (world.shape !== "spanner" || nowMs + 6_000 > faultsEndMs) return null;
    const cut = `theft-${nowMs}`;
    const removals = [first, second].flatMap((server, number) => {
      server.phase = "gone";
      const removal = { do: "remove", on, bolt: server.name, recovery: true } as const;
      return [at(nowMs + 1_000 + 3_000 * number, removal), at(faultsEndMs + 30_000, removal)];
    });
    return [
      ...marked(context, first.name, cut, nowMs),
      at(nowMs, { fault: "agent-crash", envoys: envoy, until: momentText(nowMs + 6_000) }),
      at(nowMs + 100, { do: "take-out", on: first.name, envoy }),
      at(nowMs + 2_500, { do: "undo-removals", on: second.name, bolt: first.name, cut }),
      ...removals,
    ];
  };

  /** The one use of a token goes to a rename, and the bolt of the new name is restored to before that. */
  readonly renamedAndRestored: EventGenerator = (context) => {
    const { actors, random, nowMs } = context;
    const server = random.pick(actors.idle(nowMs).filter(({ sinceMs }) => sinceMs === 0));
    const isOwn = random.percent(60);
    const [envoys] = random.pick([...actors.envoys].filter(([, by]) => (by === server.name) === isOwn));
    return this.#renameAndRestore(context, server, envoys);
  };

  /** The same for a new machine under a new license, since after many events few machines are where they were planned. */
  readonly newcomerRenamed: EventGenerator = (context) => {
    const { actors, random, nowMs } = context;
    const on = random.percent(75) ? actors.anchor.name : anyBolt(context);
    const hostname = `newcomer${nowMs}.${on}.example.com`;
    const story = this.#renameAndRestore({ ...context, nowMs: nowMs + 3_000 }, actors.anchor, hostname);
    const seats = actors
      .members()
      .map(({ name }) => at(nowMs - 1_000, { do: "install-license", bolt: name, alone: true }));
    // A relayed push leaves an entry that has only the old hostname.
    const named = at(nowMs + 1_000, { do: "push-names", on: anyBolt(context), names: [hostname] });
    return story === null ? null : [...seats, at(nowMs, { do: "enroll", on, hostname }), named, ...story];
  };

  #renameAndRestore(context: GeneratorContext, server: Server, envoys: string): EventGroup | null {
    const { actors, world, nowMs, faultsEndMs } = context;
    const { name: bolt } = server;
    const restoredMs = nowMs + 3 * world.tier1Ms + 13_000;
    if (restoredMs > faultsEndMs) return null;
    server.busyUntilMs = restoredMs;
    actors.diskLostMs.set(bolt, restoredMs);
    const name = `t${++this.#names}x${nowMs}`;
    const named = (label: string): string => `${name}-${label}.${bolt}.example.com`;
    return [
      at(nowMs - 1_000, { do: "make-token", on: bolt, as: name, hostnames: `${name}-*`, uses: 1 }),
      at(nowMs, { do: "backup", bolt, as: name }),
      at(nowMs + 100, { do: "rename-with", enrollment_token: name, envoys, hostname: named("renamed") }),
      at(restoredMs, { do: "restore", bolt, backup: name, keep_config: true, data_lost: true }),
      at(restoredMs + 3_000, { do: "enroll-with", enrollment_token: name, hostname: named("late") }),
    ];
  }

  /** An operator tries orders as dry runs and never gives them, so the token and its machine have to stay good. */
  readonly rehearsed: EventGenerator = (context) => {
    const { random, nowMs } = context;
    const maker = anyBolt(context);
    const name = `t${++this.#names}x${nowMs}`;
    const named = (label: string): string => `${name}-${label}.${maker}.example.com`;
    const tried = { on: anyBolt(context), dry_run: true } as const;
    const steps: EventInput[] = [
      { do: "make-token", on: maker, as: name, hostnames: `${name}-*`, uses: 2 },
      { do: "enroll-with", enrollment_token: name, hostname: named("first") },
      { do: "take-out", ...tried, envoy: named("first"), replace: random.percent(50) },
      { do: "revoke-token", ...tried, enrollment_token: name, by_text: random.percent(50) },
      { do: "list-tokens", on: maker },
      { do: "enroll-with", enrollment_token: name, hostname: named("second") },
    ];
    return steps.map((step, number) => at(nowMs + 1_000 * number, step));
  };

  /** A machine enrolls with one token and then with another, and is replaced. A stranger tries the first. */
  readonly replacedLater: EventGenerator = (context) => {
    const on = anyBolt(context);
    const name = `t${++this.#names}x${context.nowMs}`;
    const second = `${name}-again`;
    const envoy = `${name}-first.${on}.example.com`;
    const steps: EventInput[] = [
      ...[name, second].map((as) => ({ do: "make-token", on, as, hostnames: `${name}-*` }) as const),
      { do: "enroll-with", enrollment_token: name, hostname: envoy },
      { do: "take-out", on, envoy },
      { do: "enroll-again", enrollment_token: second, envoys: envoy },
      { do: "take-out", on, envoy, replace: true },
      { do: "enroll-with", enrollment_token: name, hostname: `${name}-stranger.${on}.example.com` },
    ];
    return steps.map((step, number) => at(context.nowMs + 1_000 * number, step));
  };

  /** A bolt makes a token and is removed. Then a machine tries the token at another bolt. */
  readonly cancelled: EventGenerator = (context) => {
    const { actors, random, world, nowMs, faultsEndMs } = context;
    const server = random.pick(actors.removable(nowMs));
    if (world.shape !== "spanner") return null;
    server.phase = "gone";
    const { name: bolt } = server;
    const on = actors.anchor.name;
    const token = { name: `t${++this.#names}x${nowMs}`, maker: bolt, uses: 5, owner: on };
    this.#tokens.push(token);
    return [
      at(nowMs - 1_000, { do: "make-token", on: bolt, as: token.name, hostnames: `${token.name}-*`, uses: token.uses }),
      at(nowMs, { do: "remove", on, bolt, recovery: random.percent(50) }),
      at(laterMs(context, nowMs + 1_500), {
        do: "enroll-with",
        enrollment_token: token.name,
        hostname: `${token.name}-late.${on}.example.com`,
        via: on,
      }),
      at(faultsEndMs + 30_000, { do: "remove", on, bolt, recovery: true }),
    ];
  };

  /** A hostname is pinned to another bolt than the one that serves it, and a second key asks for it there. */
  readonly contested: EventGenerator = (context): EventGroup | null => {
    const hostname = anyEnvoy(context);
    if (hostname === undefined) return null;
    const on = anyBolt(context);
    const { nowMs } = context;
    return [
      at(nowMs, { do: "pin", on, hostname, to: on }),
      at(laterMs(context, nowMs), { do: "enroll", on, hostname }),
    ];
  };
}

export const enrollmentTheme: Theme = (context) => {
  const own = new EnrollmentEvents();
  const licenses = licensePlan(context);
  const often = [own.madeAndUsed, own.revoked, own.asked, own.takenOut, own.reinstalled, own.renamed, own.restored];
  const events = [
    ...often,
    ...often,
    own.usedLater,
    own.revokedForMaker,
    own.twoHistories,
    own.stranger,
    own.undone,
    own.undone,
    own.undoneInVain,
    own.renamedAndRestored,
    own.cancelled,
    own.contested,
    ...licenses.events,
  ];
  // A few groups are certain.
  const first = [own.madeAndUsed, context.random.pick(often), context.random.pick(often)].map((generate, number) => {
    return generate({ ...context, nowMs: context.nowMs + number }) ?? [];
  });
  // Stories of many steps seldom get through the faults that come later.
  const story = context.random.pick([own.renamedAndRestored, own.undoneInVain, own.undone]);
  const early = context.random.percent(35) ? ifItFits(() => story(context)) : null;
  const groups = [...first, ...(licenses.groups ?? []), ...(early === null ? [] : [early])];
  return {
    ...licenses,
    groups,
    events,
    epilogues: [own.newcomerRenamed, own.newcomerRenamed, own.rehearsed, own.replacedLater],
    epilogueCount: 3,
  };
};
