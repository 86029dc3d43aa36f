/**
 * Checks the machines of a bolt that is dead, was removed or has left (P5, P6, P10). When all is at rest, each one that
 * has not gone elsewhere is in the list of every bolt with the word for that, and is expected. The check `unserved`
 * warns exactly while there are such machines, and no other key has got one of their hostnames.
 */
import { isSamePlacement } from "../../../src/core/fleet-model/placement.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import { envoyPageMax, firstPageRequest, type EnvoyReport } from "../../../src/core/protocol/envoys.ts";
import type { StatusReport } from "../../../src/core/protocol/status.ts";
import { checksOf } from "../../world/doctor.ts";
import type { SimProcess } from "../../world/process.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { Audit } from "../../invariants/oracle.ts";
import { takeOutsOf, type Evidence } from "./fleet-truth.ts";
import { boltsOf, type KeyHistory, type Session } from "../machines/key-history.ts";
import type { Span } from "../../world/calm.ts";
import { usualForgetAfter } from "../../../src/core/protocol/ephemeral.ts";

/** The bolts that are asked. */
const askedMax = 3;
/** Within so many heartbeats, every bolt has a new machine on its disk. */
const spreadHeartbeats = 4;

/** A machine whose agent has the placement at which a bolt that is now gone has last served it. */
interface Left {
  readonly machine: KeyHistory;
  readonly session: Session;
  readonly words: readonly string[];
  /** The running members that have to know of it from their own disks. */
  readonly observers: readonly SimProcess[];
}

export function judgeUnserved(evidence: Evidence, audit: Audit): void {
  const { scene, calm } = evidence;
  const mayBeGone = scene.history.requests.some(({ request }) =>
    /^(?:takeover|promote|remove|leave)/u.test(request.type),
  );
  const hadTime = audit.quietUs >= 8 * calm.heartbeatUs && scene.machines.known.size < envoyPageMax;
  if (!mayBeGone || !scene.judges("P5 unserved machines had time to show", hadTime)) return;
  for (const server of audit.running.filter(isMember).slice(0, askedMax)) {
    const status = server.status();
    if (status === null || !scene.judges("P5 a bolt has no twin", !scene.world.hasTwin(server.id))) continue;
    const peers = audit.running.filter((one) => isMember(one) && one.status()?.digest === status.digest);
    const linked = peers.filter(({ id }) => status.bolts.some((bolt) => bolt.id === id && bolt.linkUp !== false));
    const list = audit.ask(server, firstPageRequest("fanout"));
    const expected = audit.ask(server, { type: "expected" });
    if (list?.type !== "envoys" || expected?.type !== "expected" || list.next !== null) continue;
    judgeCheck(evidence, server, list.envoys, expected);
    for (const machine of scene.machines.known.values()) {
      const left = leftBehind(evidence, machine, status, linked);
      if (left !== null) judgeLeft(evidence, server, left, list.envoys, expected);
    }
  }
}

function isMember(server: SimProcess): boolean {
  const phase = server.status()?.phase;
  return phase === "member" || phase === "standalone";
}

type Expected = Extract<AdminAnswer, { type: "expected" }>;

function judgeCheck({ scene }: Evidence, server: SimProcess, rows: readonly EnvoyReport[], expected: Expected): void {
  const warns = checksOf(server).some(({ check, result }) => check === "unserved" && result === "warning");
  const row = rows.find(({ unserved = "silent", moving }) => unserved !== "silent" && moving === undefined);
  if (row !== undefined && !warns) scene.fail("P10", server, `nobody serves ${row.hostname}, and no check says so`);
  if (warns && expected.envoys.every(({ unserved, why }) => unserved === undefined && why === "enrolled"))
    scene.fail("P10", server, "warns of machines that nobody serves, and expects none");
}

/** Null unless the machine was surely left at a bolt that is gone, by the status of the asked one. */
function leftBehind(
  evidence: Evidence,
  machine: KeyHistory,
  status: StatusReport,
  peers: readonly SimProcess[],
): Left | null {
  const { scene } = evidence;
  const session = machine.sessions.at(-1);
  const held = machine.agent.saved?.receipt.message;
  if (session === undefined || held === undefined || !isSamePlacement(held.placement, session.placement)) return null;
  const isOdd =
    machine.isShared ||
    machine.hostnames.size > 1 ||
    scene.struck.excuses("agent image", [machine.agent]) ||
    scene.struck.excuses("twin", [{ id: status.self ?? "" }, ...boltsOf(machine)]);
  if (isOdd || held.genesis !== status.genesis || machine.enrolledUs > session.fromUs) return null;
  if (takeOutsOf(evidence, machine, { fromUs: 0, toUs: Infinity }).length > 0) return null;
  const bolt = status.bolts.find(({ id }) => id === session.server.id);
  const hasDeparted = scene.history.requests.some(
    ({ to, request, answer }) =>
      !isDryRun(request) &&
      ((answer?.type === "removed" && answer.target === session.server.id) ||
        (answer?.type === "left" && to === session.server)),
  );
  const isDead = bolt?.marks.includes("fenced") === true && bolt.linkUp === false;
  if (bolt === undefined ? !hasDeparted : !isDead) return null;
  const words = isDead ? ["dead"] : ["removed", "left"];
  return { machine, session, words, observers: peers.filter((one) => isObserver(evidence, one, session)) };
}

/** Whether a server has surely stored the machine: by its bolt's heartbeats, or in a copy that had to be whole. */
function isObserver({ scene: { history, struck }, calm }: Evidence, server: SimProcess, session: Session): boolean {
  const hasLost = (one: SimProcess): boolean => history.hasRewoundSince(0, [one]);
  if (hasLost(server) || hasLost(session.server) || calm.latencyUs > 500_000) return false;
  const joinedUs = (one: SimProcess): number =>
    history.requests.findLast(({ to, request, answer }) => {
      return to === one && !isDryRun(request) && (answer?.type === "joined" || answer?.type === "founded");
    })?.answeredUs ?? Infinity;
  const isUndisturbed = (span: Span): boolean =>
    calm.isClear(span, "servers") &&
    history.requests.every((sent) => {
      const isChange = /^(?:remove|leave|reconfigure)/u.test(sent.request.type) && outcomeOf(sent) !== "refused";
      return !isChange || sent.sentUs > span.toUs;
    });
  const fromUs = Math.max(session.fromUs, joinedUs(server), joinedUs(session.server));
  if (isUndisturbed({ fromUs, toUs: fromUs + spreadHeartbeats * calm.heartbeatUs }) && fromUs < Infinity) return true;
  const isPromoted = history.requests.some(({ to, request, answer }) => {
    const isWithCopy = request.type === "promote" && !request.withoutCopy && !request.dryRun;
    return isWithCopy && to === server && answer?.type === "promoted" && answer.target === session.server.id;
  });
  const isSynced = session.server.config.peers?.sync === "one" && fromUs === session.fromUs;
  return isPromoted && isSynced && isUndisturbed({ fromUs, toUs: fromUs }) && !struck.excuses("copy", [server]);
}

function judgeLeft(
  { scene }: Evidence,
  server: SimProcess,
  { machine, session, words, observers }: Left,
  rows: readonly EnvoyReport[],
  expected: Expected,
): void {
  const { hostname } = session;
  const row = rows.find(({ envoy }) => envoy === machine.agent.id);
  const isExpected = expected.envoys.some(({ envoy }) => envoy === machine.agent.id);
  if (row === undefined && !isExpected) {
    const mayHaveExpired = scene.world.loop.nowUs - session.toUs > (server.config.forgetAfterUs ?? usualForgetAfter);
    const stays = !(machine.agent.isEphemeral && (mayHaveExpired || machine.agent.mayBeForgotten()));
    if (!scene.judges("P5 an unserved machine cannot expire", stays)) return;
    if (scene.judges("P5 some copy has a machine", observers.length !== 0, "machine-in-no-copy", [machine.agent]))
      scene.fail("P5", server, `has lost sight of ${hostname}, which nobody has removed`);
  }
  if (row?.bolt === session.server.id && !words.includes(row.unserved ?? ""))
    scene.fail("P5", server, `lists ${hostname} at a bolt that is gone as ${row.unserved ?? "served"}`);
  if (row?.bolt === session.server.id && !isExpected && !expected.more)
    scene.fail("P5", server, `does not expect ${hostname}, which nobody serves`);
  for (const other of scene.machines.known.values()) {
    const [first] = other.sessions;
    const isLater = other.knownUs > session.toUs + spreadHeartbeats * session.server.config.tier1Us;
    if (other !== machine && first?.hostname === hostname && isLater && observers.includes(first.server))
      scene.fail("P6", first.server, `gives ${hostname} to a second key while nobody serves the first`, "safety");
  }
}
