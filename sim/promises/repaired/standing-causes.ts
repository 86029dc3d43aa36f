/**
 * P11 for checks: after the repairs every check is ok, unless its cause still stands. The causes are read from the
 * simulated servers and machines. A check that is not named here has none.
 */
import { problemsOf } from "../../../src/adapters/status/finding.ts";
import { segmentsOf } from "../../scenario/segments.ts";
import { checksOf } from "../../world/doctor.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Spanner } from "./spanner.ts";

interface Warning {
  readonly spanner: Spanner;
  readonly server: SimProcess;
  /** The bolt or machine in the name of the check. */
  readonly subject: string;
}

type Cause = (warning: Warning) => boolean;

const isGone: Cause = ({ spanner, server, subject }) => {
  const named = server.status()?.bolts.filter(({ name }) => name === subject) ?? [];
  return named.length === 0 || named.some(({ id }) => !spanner.members.some((one) => one.id === id));
};

const isAlone: Cause = ({ spanner }) => spanner.members.length === 1;

const lacksPartner: Cause = ({ spanner: { scene, members } }) =>
  scene.world.processes.some(
    (one) => one.config.peers !== undefined && (!members.includes(one) || one.config.name !== one.name),
  );

const hearsNoMulticast: Cause = ({ spanner, server }) => {
  const segments = segmentsOf(spanner.scene.scenario);
  return !spanner.members.some(
    (one) => one !== server && one.config.multicast && segments[one.index] === segments[server.index],
  );
};

/** Only a new key ends these warnings. */
const hasTwoHistories: Cause = ({ spanner: { scene } }) =>
  scene.history.rewinds.length > 0 || scene.world.calm.had(/^(?:clone|thief|flood)$/u);

const hasOtherSpanner: Cause = ({ spanner, server }) =>
  spanner.scene.world.processes.some((one) => (one.genesis() ?? server.genesis()) !== server.genesis());

const wasClockAhead: Cause = ({ spanner }) =>
  spanner.scene.history.events.some((one) => "fault" in one && one.fault === "clock-jump" && one.by < 0);

const hasAbsentMachines: Cause = ({ spanner }) => spanner.absentMachines().length > 0;

/** Only root on the machine can change whom it trusts. */
const trustsOtherAuthors: Cause = ({ spanner }) => spanner.machines().some((envoy) => spanner.distrusts(envoy));

/** The known limitations `clone-began-move` and `restored-while-moving`, which the step `list` cites. */
const hasLingeringMove: Cause = ({ spanner: { scene, members }, server }) =>
  server.status()?.overdue !== undefined &&
  (members.some(({ id }) => scene.world.hasTwin(id)) || scene.world.envoys.some((one) => one.hasForgottenAdoption));

/** Accepting the loss does not delete a damaged run. */
const hasDamagedRun: Cause = ({ spanner, server }) =>
  spanner.scene.history.events.some(
    (one) => "fault" in one && one.fault === "disk-rot" && one.in === "runs" && one.bolt === server.name,
  );

const isChoosy: Cause = ({ spanner }) => spanner.members.some(({ config }) => config.policyAccept !== null);

const causes: readonly (readonly [check: RegExp, ...Cause[]])[] = [
  [/^(?:peer|drain of|disk of) (.+)$/u, isGone],
  [/^bolt (.+)$/u, isGone, hasTwoHistories],
  [/^(?:isolation|removals)$/u, isAlone],
  [/^multicast$/u, hearsNoMulticast],
  [/^roster$/u, hasTwoHistories, hasOtherSpanner],
  [/^time$/u, wasClockAhead],
  [/^(?:standby|primary|copy|role of)\b/u, lacksPartner],
  [/^(?:fleet|unserved|unconfirmed|enrollments|convergence|ephemeral machines)$/u, hasAbsentMachines],
  [/^convergence$/u, trustsOtherAuthors],
  [/^fleet$/u, hasLingeringMove],
  [/^run history$/u, hasDamagedRun],
  [/^policy/u, isChoosy],
];

/** The first check of a member that is not ok, and has no cause; null if there is none. */
export function warningWithoutCause(spanner: Spanner): string | null {
  for (const server of spanner.members) {
    for (const { check, says } of problemsOf(checksOf(server))) {
      const isCaused = causes.some(([names, ...ofCheck]) => {
        const found = names.exec(check);
        return found !== null && ofCheck.some((stands) => stands({ spanner, server, subject: found[1] ?? "" }));
      });
      if (!isCaused) return `the check ${check} of ${server.name} says: ${says}`;
    }
  }
  return null;
}
