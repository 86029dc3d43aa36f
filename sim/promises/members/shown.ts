/**
 * Checks the answers to questions about the spanner (P2, P6, P8): what a bolt shows of members, pins, routes, invites
 * and the recovery key is what its rows mean. The status is also judged after every order about members, and all of it
 * once more in the audit.
 */
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { Body } from "../../../src/core/roster/row.ts";
import type { SimProcess } from "../../world/process.ts";
import type { PromiseId } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { sharedHostname } from "./globs.ts";
import { invitesNamed, wrongInInvites } from "./invites.ts";
import type { MemberList } from "./member-list.ts";
import { claimsOf, wrongInContests, wrongInRoute } from "./owners.ts";
import { differences, stateOf, type BoltView, type BoltViews } from "./bolt-views.ts";

/** The rows of those commands that a status has to list once they are undone. */
const commands: readonly Body["kind"][] = [
  "admit",
  "claim",
  "rest",
  "mint",
  "remove",
  "leave",
  "takeover",
  "return",
  "policy",
  "pin",
];
const probesMax = 24;
/** The answers to questions about members, and to the orders that change what a status shows of them. */
const judgedAnswers: ReadonlySet<AdminAnswer["type"]> = new Set([
  "status",
  "bolt",
  "route",
  "pins",
  "invites",
  "revoked",
  "recovery",
  "identity",
  "joined",
  "left",
  "removed",
  "fenced",
  "promoted",
  "returned",
  "reconfigured",
]);

export function shownJudge(scene: Scene, views: BoltViews): Judge {
  const judged = new Set<MemberList>();
  const report = (promise: PromiseId, { server }: BoltView, texts: readonly string[]): void => {
    for (const text of texts) scene.fail(promise, server, text);
  };
  const judgeStatus = (view: BoltView): void => {
    report("P2", view, wrongInStatus(view));
    if (!judged.has(view.list)) report("P8", view, wrongInContests(view));
    judged.add(view.list);
  };
  const judgeAnswer = (server: SimProcess, request: AdminRequest, answer: AdminAnswer | null): void => {
    const view = answer === null || answer.type === "refused" ? null : views.of(server);
    if (view === null || answer === null) return;
    judgeStatus("status" in answer && answer.type === "bolt" ? { ...view, status: answer.status } : view);
    report("P2", view, wrongInAnswer(view, request, answer));
    if (request.type === "route-explain" && answer.type === "route")
      report("P8", view, wrongInRoute(view, request.hostname, answer.route));
    const mints = "invite" in request ? invitesNamed(view.list, request.invite) : view.list.all("mint");
    if (answer.type === "invites") report("P6", view, wrongInInvites(scene, view, mints, answer.invites));
    if (answer.type === "revoked") report("P6", view, wrongInInvites(scene, view, mints, [answer.invite]));
  };
  return {
    onAnswer({ to, request }, answer) {
      if (judgedAnswers.has(answer.type)) judgeAnswer(to, request, answer);
      const differing = answer.type === "peer-checked" ? answer.tables.find(({ isEqual }) => !isEqual) : undefined;
      if (differing !== undefined) scene.fail("P2", to, `says that its copy differs in ${differing.table}`);
    },
    audit(audit) {
      const { running } = audit;
      const asked = new Set<MemberList>();
      for (const server of running) {
        const view = views.of(server);
        if (view === null) continue;
        judgeStatus(view);
        if (asked.has(view.list)) continue;
        asked.add(view.list);
        const routes = probesOf(view).map((hostname) => ({ type: "route-explain", hostname }) as const);
        for (const request of [
          { type: "pins" },
          { type: "invite-list" },
          { type: "recovery-show" },
          ...routes,
        ] as const)
          judgeAnswer(server, request, audit.ask(server, request));
      }
    },
  };
}

/** The hostnames whose owners are most likely wrong: those of conflicts, pinned ones, and one for each claim. */
function probesOf(view: BoltView): string[] {
  const witnesses = view.status.contested.map(({ witness }) => witness);
  const unclaimed = view.list.members.some(({ restSince }) => restSince !== null) ? ["nobody.invalid"] : [];
  const claimed = claimsOf(view).flatMap(({ pattern }) => sharedHostname(pattern, "*") ?? []);
  return [...new Set([...witnesses, ...view.list.pins().keys(), ...unclaimed, ...claimed])].slice(0, probesMax);
}

export function wrongInStatus({ server, status, list }: BoltView): string[] {
  const undone = new Set(status.undone.map(({ row }) => row));
  const cuts = list.counting("remove").map(({ body }) => body);
  const unlisted = [...list.rows.values()].filter(({ id, origin, body }) => {
    if (list.counts(id) || undone.has(id) || !commands.includes(body.kind) || !list.seats.has(origin)) return false;
    return cuts.some(({ target, cut }) => target === origin && !list.isWithin(id, cut));
  });
  const spentTwice = list.all("admit").filter((row) => !list.admits(row));
  const standing = [...undone].filter((row) => list.counts(row) && !spentTwice.some(({ id }) => id === row));
  const isShownAsIn = status.phase === "member" || status.phase === "leaving";
  const found = [
    ...unlisted.map(({ body }) => `does not list a row of the kind ${body.kind} as undone, which lies beyond a cut`),
    ...standing.map(() => "lists a row as undone that counts"),
    ...(isShownAsIn && !list.isMember(server.id) ? ["calls itself a member, and is none by its own rows"] : []),
  ];
  if (!list.isMember(server.id) || status.phase !== "member") return found;
  const shown = status.bolts.map(({ id, name, order, patterns, takesRest, marks }) => {
    return {
      id,
      name,
      order,
      patterns,
      rest: takesRest,
      fence: marks.includes("fenced"),
      standby: status.standbys?.[id] ?? null,
    };
  });
  if (shown.length !== list.members.length) return [`shows ${shown.length} members, not ${list.members.length}`];
  const wrong = list.members.flatMap(({ id, name, order, claims, restSince }, at) => {
    const patterns = claims.map(({ pattern }) => pattern);
    const truth = {
      id,
      name,
      order,
      patterns,
      rest: restSince !== null,
      fence: list.isFenced(id),
      standby: list.standbyOf(id),
    };
    return differences(`the status of ${name}`, shown[at] ?? {}, truth);
  });
  return [...found, ...wrong.slice(0, 1)];
}

function wrongInAnswer(view: BoltView, request: AdminRequest, answer: AdminAnswer): string[] {
  const { list, server } = view;
  if (answer.type === "pins") {
    const pins = [...list.pins()].sort(([a], [b]) => (a < b ? -1 : 1));
    const shown = answer.pins.map(({ hostname, bolt, state, row, by }) => [hostname, bolt, state, row, by]);
    const entries = pins.map(([hostname, { bolt, row }]) => [hostname, bolt, stateOf(view, bolt), row.id, row.origin]);
    return differences("the list of pins", { entries: shown }, { entries });
  }
  if (answer.type === "recovery") {
    const [oldest] = list.members;
    const former = [...list.recoveryKeys.keys()].slice(0, -1);
    return differences(
      "the report of the recovery key",
      { ...answer, former: answer.former.map(({ key }) => key) },
      { key: list.recoveryKey(), oldest: oldest === undefined ? null : { bolt: oldest.id, name: oldest.name }, former },
    );
  }
  if (answer.type === "identity") {
    const own = view.status.phase === "member" && list.seats.size > 1 ? list.seats.get(server.id) : undefined;
    const claimed = own && { name: own.name, patterns: own.claims.map(({ pattern }) => pattern) };
    return differences("the identity", answer, { key: server.id, tlsPin: server.config.tlsPin, ...claimed });
  }
  if (answer.type !== "bolt" || request.type !== "bolt-show") return [];
  return differences("the report of a bolt", answer, { bolt: list.named(request.bolt)[0]?.id });
}
