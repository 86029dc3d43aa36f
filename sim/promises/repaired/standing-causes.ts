/**
 * Checks the warnings of `doctor` (P11): after the repairs every check is ok, unless its cause still stands. The causes
 * are read from the simulated servers and machines, and have to concern the bolts or machines that the warning is
 * about. A check that is not named here has none.
 */
import { convergenceTitles, problemsOf, type Finding } from "../../../src/adapters/status/finding.ts";
import { envoyTakenOut } from "../../../src/core/fleet-model/agent.ts";
import { segmentsOf } from "../../scenario/segments.ts";
import { checksOf } from "../../world/doctor.ts";
import type { SimProcess } from "../../world/process.ts";
import { groupProspects } from "../trouble/group-prospects.ts";
import { groupsIn } from "../trouble/groups-shown.ts";
import { areUnclaimed, knowNoMember } from "./growth-causes.ts";
import { enrolledAs, type Spanner } from "./spanner.ts";
import type { StatusReport } from "../../../src/core/protocol/status.ts";
import type { SimEnvoy } from "../../world/envoy.ts";

interface Warning {
  readonly spanner: Spanner;
  readonly server: SimProcess;
  readonly status: StatusReport;
  readonly finding: Finding;
}

type Cause = (warning: Warning) => boolean;

/** The manual's share of offline machines, and the number that makes a dark site or a vanished group. */
const offlineShare = 0.05;
const groupMin = 5;

const isGone: Cause = ({ spanner, finding }) =>
  finding.bolt !== undefined && !spanner.members.some(({ id }) => id === finding.bolt);

const isAlone: Cause = ({ spanner }) => spanner.members.length === 1;

/** A pair is made by names, so it also ends when one of the two is renamed. */
const lacksPartner: Cause = ({ spanner: { scene, members }, server }) => {
  const names = ({ config }: SimProcess, other: SimProcess): boolean =>
    [config.peers?.standby, ...(config.peers?.standbyOf ?? [])].includes(other.name);
  const pair = scene.world.processes.filter((one) => one === server || names(one, server) || names(server, one));
  return pair.some((one) => !members.includes(one) || one.config.name !== one.name);
};

const hearsNoMulticast: Cause = ({ spanner, server }) => {
  const segments = segmentsOf(spanner.scene.scenario);
  return !spanner.members.some(
    (one) => one !== server && one.config.multicast && segments[one.index] === segments[server.index],
  );
};

/** Only a new key ends the warnings of such a key. The judge of restores sees that no bolt forks while it has to wait. */
function hasTwoHistories({ scene }: Spanner, bolt: string | undefined): boolean {
  const servers = scene.world.processes.filter(({ id }) => id === bolt);
  return servers.length > 1 || scene.struck.excuses("flood", servers) || scene.history.hasRewoundSince(0, servers);
}

/** That explains neither a bolt that is still declared dead, nor an orphaned one. */
const hasRunTwice: Cause = ({ spanner, finding }) =>
  finding.title?.endsWith(" twice") === true && hasTwoHistories(spanner, finding.bolt);

/** Only an upgrade ends that warning. `install-servers` gives this build such numbers. */
const reportsOldRelease: Cause = ({ spanner, finding }) =>
  spanner.members.some(({ id, config }) => id === finding.bolt && /^0\.[0-5]\./u.test(config.softwareVersion));

/** One finding stands for all conflicts and alarms, so each needs a cause of its own. */
const explainsRoster: Cause = ({ spanner, server, status: { contested, alarms, foreign } }) => {
  const { processes, calm } = spanner.scene.world;
  const hasOtherSpanner = processes.some((one) => (one.genesis() ?? server.genesis()) !== server.genesis());
  return (
    contested.every(({ loser }) => !spanner.members.some(({ id }) => id === loser)) &&
    alarms.every((alarm) => ("origin" in alarm ? hasTwoHistories(spanner, alarm.origin) : calm.had(/^flood$/u))) &&
    (foreign.length === 0 || hasOtherSpanner)
  );
};

const wasClockAhead: Cause = ({ spanner, server }) =>
  spanner.scene.history.events.some(
    (one) => "fault" in one && one.fault === "clock-jump" && one.by < 0 && one.bolt === server.name,
  );

/** Whether the warning counts no more machines than these. */
function countsOnly({ count = Infinity }: Finding, machines: readonly SimEnvoy[]): boolean {
  return count <= machines.length;
}

/** Whether each of these hostnames is that of a machine which no member serves. */
function areAbsent(spanner: Spanner, hostnames: readonly string[]): boolean {
  const absent = spanner
    .absentMachines()
    .flatMap((one) => [one.hostname, one.enrollment.hostname, enrolledAs(one), ...one.askedNames]);
  return hostnames.every((hostname) => absent.includes(hostname));
}

const areManyOffline: Cause = ({ spanner, finding }) => {
  const away = spanner.absentMachines();
  return (
    countsOnly(finding, away) && (away.length >= groupMin || away.length > offlineShare * spanner.machines().length)
  );
};

/** The last run of an absent machine stays on record. Only root on a machine can change whom it trusts. */
const haveFailed: Cause = ({ spanner, finding }) =>
  countsOnly(finding, [
    ...spanner.absentMachines().filter((envoy) => spanner.scene.machines.failed.has(envoy.id)),
    ...spanner.machines().filter((envoy) => spanner.distrusts(envoy)),
  ]);

/** The drift of an absent machine stays on record too, and it gets no new version. */
const areLeftBehind: Cause = (warning) => {
  const { spanner, finding } = warning;
  const stuck = [...spanner.absentMachines(), ...spanner.machines().filter((envoy) => spanner.distrusts(envoy))];
  if (finding.title === convergenceTitles.behind && hasChoosyPeer(warning)) return true;
  return finding.title !== convergenceTitles.failing && countsOnly(finding, stuck);
};

const haveLostTheirBolt: Cause = ({ spanner, finding, status: { unserved = [] } }) =>
  countsOnly(finding, spanner.absentMachines()) &&
  unserved.every(
    ({ bolt, hostnames }) => !spanner.members.some(({ id }) => id === bolt) && areAbsent(spanner, hostnames),
  );

/** A machine that is away cannot tell that its own hold is over. */
const areHeldAndAway: Cause = ({ spanner, finding: { says } }) =>
  spanner.absentMachines().some((one) => says.includes(`${enrolledAs(one)}, by root on the machine`)) &&
  !spanner.machines().some((one) => says.includes(`${enrolledAs(one)},`));

const areUnconfirmed: Cause = ({ spanner, status }) => areAbsent(spanner, status.unconfirmed ?? []);

/**
 * A bolt shows an invalid hostname in another spelling, so for such a one any machine serves that never got in. The entry
 * of a removed machine outlasts the exercise, and is judged in ../trouble/refusals-shown.ts.
 */
const areRefused: Cause = ({ spanner, status: { refusedEnrollments = [] } }) => {
  const served = spanner.machines().map(enrolledAs);
  const isAnyOutside = spanner.absentMachines().some(({ saved }) => saved === null);
  return refusedEnrollments.every(
    ({ hostname, code }) =>
      code === envoyTakenOut || areAbsent(spanner, [hostname]) || (isAnyOutside && !served.includes(hostname)),
  );
};

const haveVanished: Cause = ({ spanner, finding }) => {
  const vanished = spanner.absentMachines().filter(({ isEphemeral }) => isEphemeral);
  return vanished.length >= groupMin && countsOnly(finding, vanished);
};

const lackTokens: Cause = ({ spanner: { scene }, server, status, finding }) => {
  const { named, hasOthers } = groupsIn(finding);
  const prospects = groupProspects({ scene, server, status });
  return (
    !hasOthers &&
    named.map((group) => prospects.get(group)).every((one) => one === "no token that will last" || one === "unsure")
  );
};

/** Accepting the loss does not delete a damaged run. */
const hasDamagedRun: Cause = ({ spanner, server }) =>
  spanner.scene.history.events.some(
    (one) => "fault" in one && one.fault === "disk-rot" && one.in === "runs" && one.bolt === server.name,
  );

/** The warning outlasts the exercise. Its count is judged in ../trouble/failed-shown.ts. */
const haveFailedAndGone: Cause = ({ spanner, status: { failedAndGone = [] } }) =>
  failedAndGone.every(
    ({ last: { envoy } }) =>
      spanner.scene.machines.failed.has(envoy) && spanner.machines().every(({ id }) => id !== envoy),
  );

const isChoosy: Cause = ({ server }) => server.config.policyAccept !== null;

/** Every bolt counts the machines of one that has accepted no policy. */
const hasChoosyPeer: Cause = ({ spanner }) => spanner.members.some(({ config }) => config.policyAccept !== null);

/** Each kind of check, by the name under which it is counted. */
const causes: Readonly<Record<string, readonly [check: RegExp, ...Cause[]]>> = {
  peer: [/^(?:peer|drain of|disk of) /u, isGone],
  bolt: [/^bolt /u, isGone, hasRunTwice],
  release: [/^release of /u, reportsOldRelease],
  isolation: [/^(?:isolation|removals)$/u, isAlone],
  multicast: [/^multicast$/u, hearsNoMulticast],
  roster: [/^roster$/u, explainsRoster],
  time: [/^time$/u, wasClockAhead],
  standby: [/^(?:standby|primary|copy|role of)\b/u, lacksPartner],
  hold: [/^hold$/u, areHeldAndAway],
  fleet: [/^fleet$/u, areManyOffline],
  convergence: [/^convergence$/u, haveFailed, areLeftBehind],
  unserved: [/^unserved$/u, haveLostTheirBolt],
  unconfirmed: [/^unconfirmed$/u, areUnconfirmed],
  enrollments: [/^enrollments$/u, areRefused],
  "enrollment tokens": [/^enrollment tokens$/u, lackTokens],
  owners: [/^owners$/u, areUnclaimed],
  "token addresses": [/^token addresses$/u, () => true],
  "machine addresses": [/^machine addresses$/u, knowNoMember],
  "ephemeral machines": [/^ephemeral machines$/u, haveVanished],
  "failed machines": [/^failed machines$/u, haveFailedAndGone],
  "run history": [/^run history$/u, hasDamagedRun],
  "policy coverage": [/^policy coverage$/u, hasChoosyPeer],
  policy: [/^policy/u, isChoosy],
};

function warningsIn(spanner: Spanner): Warning[] {
  return spanner.members.flatMap((server) => {
    const status = server.status();
    return status === null ? [] : problemsOf(checksOf(server)).map((finding) => ({ spanner, server, status, finding }));
  });
}

function hasCause(warning: Warning): boolean {
  return Object.values(causes).some(
    ([check, ...own]) => check.test(warning.finding.check) && own.some((stands) => stands(warning)),
  );
}

/** The first check of a member that is not ok, and has no cause; null if there is none. */
export function warningWithoutCause(spanner: Spanner): string | null {
  const found = warningsIn(spanner).find((warning) => !hasCause(warning));
  return found === undefined
    ? null
    : `the check ${found.finding.check} of ${found.server.name} says: ${found.finding.says}`;
}

/** Counts each kind of check as skipped if a cause has excused its warning, and else as judged. */
export function countExcuses(spanner: Spanner): void {
  const warnings = warningsIn(spanner);
  for (const [name, [check]] of Object.entries(causes))
    spanner.scene.judges(
      `P11 the check ${name} is ok in the end`,
      !warnings.some(({ finding }) => check.test(finding.check)),
    );
}
