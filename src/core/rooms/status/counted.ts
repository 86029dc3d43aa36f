/** Adds to a status how each bolt counts (../who-counts.ts), so that checks and pages need not judge that by its marks. */
import type { BoltReport, StatusReport } from "../../protocol/status.ts";
import { isInService, isVacant, takesMachines, type Counting } from "../who-counts.ts";

export function withCounting(status: StatusReport, world: Counting): StatusReport {
  const { members } = world.roster.view();
  const takers = members.filter(({ id }) => takesMachines(id, world));
  if (takers.length === members.length) return status;
  // A bolt that misses nobody is not isolated.
  const isolated = status.isolated && members.some(({ id }) => id !== world.self && !isVacant(id, world));
  const counted = (bolt: BoltReport): BoltReport => {
    if (bolt.id === world.self) return { ...bolt, marks: bolt.marks.filter((mark) => isolated || mark !== "isolated") };
    if (isInService(bolt.id, world)) return bolt;
    return { ...bolt, isOutOfService: true, ...(isVacant(bolt.id, world) && { isVacant: true }) };
  };
  const bolts = status.bolts.map(counted);
  return { ...status, isolated, bolts, ...(takers.length === 0 && { noBoltTakesMachines: true }) };
}
