/**
 * The steps of scenario files that start servers, and change who is in the spanner. Each step declares its fields, the
 * answers that expectations can ask for, and how it is played. An order has two forms: `request` goes to a simulated
 * bolt, and `command` is typed into vigocli on a real one.
 */
import { z } from "zod";
import type { ErrorCode } from "../../../src/core/kernel/errors/catalog.ts";
import { toHex } from "../../../src/core/kernel/hex.ts";
import { ofMs, toMs } from "../../../src/core/kernel/time.ts";
import { name, names, span } from "../fields.ts";
import { typed, type HeldInvite, type Operator, type Successor } from "./operator.ts";
import { recoveryKeyOf, recoverySteps } from "./recovery-steps.ts";
import { on, simulatedStep, stepKind } from "./step.ts";

const patterns = z.array(z.string().max(253)).max(64).describe("Hostname patterns.");

const admitRetries = 12;
/** How long the step `admit` waits before it tries again. */
export const admitRetryUs = ofMs(5_000);
const admitTtlUs = ofMs(86_400_000);
/** Answers to a join after which asking again may help. */
const retryable: ReadonlySet<string> = new Set<ErrorCode | "no process">([
  "TOKEN_UNVERIFIABLE",
  "TOKEN_UNCERTAIN",
  "UNREACHABLE",
  "BUSY",
  "RATE_LIMITED",
  "no process",
]);

export const memberSteps = [
  stepKind("start", {
    about: "Servers that are down start.",
    fields: { bolts: names("The servers.") },
    play: (step, operator) => step.bolts.forEach((server) => operator.start(server)),
  }),
  stepKind("found", {
    about: "A server founds the spanner; its recovery key is kept for remove.",
    fields: { on: name("The server.") },
    answers: ["founded"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "init", dryRun: false },
        command: typed("spanner init", {}),
      }),
  }),
  stepKind("grow", {
    about: "server.yaml of a standalone server says spanner mode from now on, and it is restarted.",
    fields: {
      bolt: name("The server."),
    },
    play: (step, operator) => operator.grow(step.bolt),
  }),
  stepKind("admit", {
    about: "Each server gets an invite of its own and joins with it, one after the other.",
    fields: {
      bolts: names("The servers that join; `all` stands for b1, b2, ... without the one that invites."),
      by: name("The bolt that invites."),
    },
    play: (step, operator) => admit(operator, step),
  }),
  stepKind("invite", {
    about: "A bolt mints an invite.",
    fields: {
      on: name("The bolt that mints."),
      as: name("The name of the invite in other steps."),
      ttl: span("1m", "30d").prefault("24h").describe("How long it may be used."),
      for: name("Binds it to the key of this bolt, its name and its patterns.").optional(),
    },
    answers: ["invited"],
    play: (step, operator) =>
      operator.invite(step.on, step.ttl, step.for, {
        id: step.id,
        onResult: (invite) => invite && operator.invites.set(step.as, invite),
      }),
  }),
  stepKind("join", {
    about: "A server joins with an invite.",
    fields: {
      bolt: name("The server that joins."),
      with: name("The invite."),
      via: names("The bolts that it asks, in this order; the minter unless given.").optional(),
      retry: span("1s", "1h").optional().describe("Tries again after this time while the refusal is temporary."),
    },
    answers: ["joined"],
    play: function join(step, operator): void {
      const invite = operator.invites.get(step.with);
      if (invite === undefined) return operator.recordAnswer(step.id, "no process");
      invite.join(step.bolt, step.via ?? [], {
        id: step.id,
        onResult: (word) => {
          if (step.retry !== undefined && retryable.has(word)) operator.after(step.retry, () => join(step, operator));
        },
      });
    },
  }),
  stepKind("revoke", {
    about: "An invite is withdrawn.",
    fields: { on: name("The minter."), invite: name("The invite.") },
    answers: ["revoked"],
    play: (step, operator) => {
      const invite = operator.invites.get(step.invite)?.mint;
      if (invite === undefined) return operator.recordAnswer(step.id, "no process");
      operator.give(step.on, step.id, {
        request: { type: "invite-revoke", invite, dryRun: false },
        command: typed("spanner invite revoke", {}, invite),
      });
    },
  }),
  stepKind("leave", {
    about: "A bolt leaves for good.",
    fields: {
      bolt: name("The bolt that leaves."),
      successor: name("A server that never was a member and takes its place.").optional(),
    },
    answers: ["left", "consent"],
    play: (step, operator) => {
      const leave = (successor: Successor | null): void =>
        operator.give(step.bolt, step.id, {
          request: { type: "leave", successor, dryRun: false },
          command: typed("spanner leave", {
            successor: successor?.key,
            consent: successor && toHex(successor.consent),
          }),
        });
      if (step.successor === undefined) leave(null);
      else operator.consent(step.successor, step.bolt, { id: step.id, onResult: leave });
    },
  }),
  stepKind("remove", {
    about: "A bolt is removed by another.",
    fields: {
      on,
      bolt: name("The bolt to remove."),
      cut: name("A mark; the rows that the removed bolt wrote after it no longer count.").optional(),
      recovery: z.boolean().default(false).describe("Signs with the recovery key printed at found."),
    },
    answers: ["removed"],
    play: (step, operator) => {
      const bolt = operator.keyOf(step.bolt);
      const bookmark = step.cut === undefined ? undefined : operator.bookmarks.get(step.cut);
      const recovery = step.recovery ? operator.recovery : null;
      operator.give(step.on, step.id, {
        request: {
          type: "remove",
          bolt,
          cut: bookmark === undefined ? null : [bookmark],
          recovery: step.recovery ? recoveryKeyOf(operator) : null,
          dryRun: false,
        },
        command: typed("spanner bolt remove", { "recovery-key-file": recovery?.file }, bolt),
      });
    },
  }),
  stepKind("mark", {
    about: "The last row of a bolt is remembered, for a cut.",
    fields: {
      bolt: name("The author of the row."),
      as: name("The name of the mark."),
    },
    play: (step, operator) => operator.bookmark(step.bolt, step.as),
    notReal: "No command tells the last row of a bolt.",
  }),
  stepKind("claim", {
    about: "A bolt changes its patterns, as a reload would.",
    fields: {
      bolt: name("The bolt."),
      patterns,
      take_rest: z.boolean().optional().describe("Whether it also takes the hostnames that no pattern matches."),
    },
    answers: ["reconfigured"],
    play: (step, operator) =>
      operator.reload(step.bolt, step.id, { patterns: step.patterns, takesRest: step.take_rest }),
  }),
  stepKind("repoint", {
    about: "One more address of a bolt is noted.",
    fields: {
      on: name("The bolt that notes it."),
      bolt: name("The bolt with that address."),
      to: z.string().max(300).describe("host:port."),
    },
    answers: ["repointed"],
    play: (step, operator) => {
      const bolt = operator.keyOf(step.bolt);
      operator.give(step.on, step.id, {
        request: { type: "repoint", bolt, address: step.to, dryRun: false },
        command: typed("spanner bolt repoint", { address: step.to }, bolt),
      });
    },
    notReal: "Its address is one of the simulated network.",
  }),
  simulatedStep("set-name", {
    about: "spanner.name in server.yaml is changed, and the server is restarted if it runs.",
    fields: { bolt: name("The server."), name: name("Its new name; the scenario goes on calling it by the old one.") },
    notReal: "Real processes are found by their names.",
    play: (step, simulator) => {
      const server = simulator.server(step.bolt);
      server.config = { ...server.config, name: step.name };
      if (server.isUp() && !server.isPaused()) server.restart();
    },
  }),
  stepKind("try-invite", {
    about: "An invite is ordered with patterns and a lifetime that may be wrong. Nobody uses it.",
    fields: {
      on,
      for: name("The server whose key and name it is bound to, with these patterns.").optional(),
      patterns,
      ttl: span().prefault("24h").describe("How long it may be used."),
    },
    answers: ["invited"],
    play: (step, operator) => {
      const bound =
        step.for === undefined ? null : { key: operator.keyOf(step.for), name: step.for, patterns: step.patterns };
      const ttlMs = toMs(step.ttl);
      operator.give(step.on, step.id, { request: { type: "invite", ttlMs, bound, dryRun: false }, command: [] });
    },
    notReal: "vigocli refuses wrong values before a bolt sees them.",
  }),
  stepKind("list-invites", {
    about: "Somebody asks for all invites, or for one.",
    fields: {
      on,
      invite: name("The only one to show.").optional(),
      digits: z.number().int().min(1).max(64).default(64).describe("How much of its id is given."),
    },
    answers: ["invites"],
    play: (step, operator) => {
      const invite = operator.invites.get(step.invite ?? "")?.mint.slice(0, step.digits);
      operator.give(step.on, step.id, {
        request: invite === undefined ? { type: "invite-list" } : { type: "invite-show", invite },
        command: ["spanner", "invite", ...(invite === undefined ? ["list"] : ["show", invite])],
      });
    },
  }),
  stepKind("find-bolt", {
    about: "Somebody asks for a bolt by a text that may fit none, or several.",
    fields: { on, named: z.string().max(64).describe("Its name or key, or the beginning of either.") },
    answers: ["bolt"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "bolt-show", bolt: step.named },
        command: ["spanner", "bolt", "show", "--", step.named],
      }),
  }),
  stepKind("identity", {
    about: "Somebody asks a server for its key, name and patterns.",
    fields: { on },
    answers: ["identity"],
    play: (step, operator) =>
      operator.give(step.on, step.id, { request: { type: "identity" }, command: ["spanner", "identity"] }),
  }),
  ...recoverySteps,
] as const;

/** The invites that each server has tried since it last joined. One may have admitted it without its learning of that. */
const undecidedInvites = (): Map<string, readonly HeldInvite[]> => new Map();

/**
 * Admits the joiners one after the other. Each attempt takes a new invite. If that is refused because an earlier step
 * has admitted the server already, its invites are tried again, as the refusal advises.
 */
function admit(operator: Operator, { by, bolts, id }: { by: string; bolts: string[]; id?: string | undefined }): void {
  const undecided = operator.simulator?.().state(undecidedInvites) ?? undecidedInvites();
  const earlier = new Map(undecided);
  const joinAgain = (joiner: string, [invite, ...others]: readonly HeldInvite[], then: () => void): void => {
    if (invite === undefined) return then();
    invite.join(joiner, [by], { id, onResult: (word) => joinAgain(joiner, word === "joined" ? [] : others, then) });
  };
  const admitNext = ([first, ...rest]: readonly string[], retriesLeft: number): void => {
    if (first === undefined) return;
    const retry = (): void => {
      if (retriesLeft > 0) operator.after(admitRetryUs, () => admitNext([first, ...rest], retriesLeft - 1));
    };
    const onJoined = (word: string): void => {
      if (word === "joined") undecided.delete(first);
      if (retryable.has(word)) return retry();
      joinAgain(first, word === "ALREADY_MEMBER" ? (earlier.get(first) ?? []) : [], () =>
        admitNext(rest, admitRetries),
      );
    };
    operator.invite(by, admitTtlUs, undefined, {
      onResult: (invite) => {
        if (invite === null) return retry();
        undecided.set(first, [...(undecided.get(first) ?? []), invite]);
        invite.join(first, [by], { onResult: onJoined });
      },
    });
  };
  admitNext(bolts, admitRetries);
}
