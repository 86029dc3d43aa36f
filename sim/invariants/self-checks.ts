/**
 * Runs the self-checks of the rooms (I25), and adds the roster, which belongs to no room. They hold between any two
 * steps, whatever the faults. A check takes time in proportion to the state, so a bolt earns each by its steps.
 */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import { initialState, type RoomStates } from "../../src/core/bolt/rooms.ts";
import { firstDifference } from "../../src/core/driver/replay.ts";
import { sumOf, type Pairs } from "../../src/core/rooms/self-check.ts";
import type { SimDisk } from "../world/disk.ts";
import { fieldNotKept } from "../world/equality.ts";
import type { SimProcess } from "../world/process.ts";
import { report, type Finding, type Oracle, type Stage } from "./oracle.ts";

/** The fewest steps between two checks of a bolt. One that ends a write counts as `writeSteps`. */
const leastSteps = 300;
const writeSteps = 10;
const allRooms = Object.keys(initialState) as readonly (keyof RoomStates)[];
/** The other three cost seven times as much as all of these, and are in every fifth check. */
const lightRooms = allRooms.filter((name) => !["envoys", "query", "policy"].includes(name));
const wholeEvery = 5;
/** At the end, no further bolt is checked once those before it had so many entries in all. */
const entriesAtEnd = 20_000;

export function selfChecks(stage: Stage): Oracle {
  /** By the index of a server. A check that meets a write `isPutOff`, and is repeated when the writes have ended. */
  const paces: { steps: number; due: number; checks: number; isPutOff: boolean }[] = [];
  const paceOf = ({ index }: SimProcess) =>
    (paces[index] ??= { steps: 0, due: leastSteps, checks: 0, isPutOff: false });
  const boltOf = (server: SimProcess): Bolt | null => (server.build.release === "current" ? server.bolt() : null);
  return {
    onInput(server, { type }) {
      paceOf(server).steps += type === "stored" || type === "store-failed" ? writeSteps : 1;
    },
    onTouched(server) {
      const pace = paceOf(server);
      const bolt = pace.steps >= pace.due || pace.isPutOff ? boltOf(server) : null;
      if (bolt === null) return;
      if (pace.steps >= pace.due) pace.due = stepsFor(entriesOf(bolt));
      const isWriting = bolt.load().tickets > 0;
      if (pace.steps >= pace.due) pace.checks++;
      else if (!pace.isPutOff || isWriting) return;
      report(stage, server, selfFindings(bolt, server.disk, pace.checks % wholeEvery === 0 ? allRooms : lightRooms));
      Object.assign(pace, { steps: 0, isPutOff: isWriting });
    },
    atEnd() {
      let entries = 0;
      for (const server of stage.world.processes) {
        const bolt = boltOf(server);
        if (bolt === null || entries > entriesAtEnd) continue;
        report(stage, server, selfFindings(bolt, server.disk));
        entries += entriesOf(bolt);
      }
    },
  };
}

/** This grows faster than the state, because most steps of a large fleet are check-ins, which cost almost nothing. */
function stepsFor(entries: number): number {
  return leastSteps + (entries * Math.sqrt(entries)) / 8;
}

function entriesOf(bolt: Bolt): number {
  const copied = sumOf(bolt.roster.view().members, ({ id }) => bolt.replicaOf(id)?.tree.size ?? 0);
  return bolt.ledger.size() + bolt.roster.size() + 10 * bolt.ledger.log.pages().size + copied;
}

export function selfFindings(bolt: Bolt, disk: SimDisk, rooms: typeof allRooms = allRooms): Finding[] {
  const { tickets, calls, open } = bolt.load();
  const hasFailed = bolt.outline().storeFailed !== null;
  // What a failed sync has left behind was never reported as stored, and an image does not have it.
  const saved = tickets > 0 ? null : (hasFailed ? disk.image() : disk).saved();
  const found: Finding[] = [];
  const compare = (who: string, pairs: Pairs | undefined, source: string): void => {
    for (const [what, [kept, expected]] of Object.entries(pairs ?? {}))
      if ((fieldNotKept(kept, expected) ?? fieldNotKept(expected, kept)) !== null)
        found.push(["I25", `${who} disagrees with ${source} about ${what}; ${differenceText(kept, expected)}`]);
  };
  for (const name of rooms) {
    const { derived, stored, written, underWay = {} } = bolt.selfCheck(name);
    const room = `the room ${name}`;
    compare(room, derived, "a recount");
    for (const [what, mark] of tickets + calls + open > 0 ? [] : Object.entries(underWay))
      if (isSet(mark)) found.push(["I25", `${room} has work under way that nothing will end: ${what}`]);
    if (saved === null) continue;
    const atStart = initialState[name]({ saved, files: [...disk.files.held.keys()] });
    compare(room, stored?.(atStart), "its disk");
    if (!hasFailed) compare(room, written?.(atStart), "its disk");
  }
  const rows = [bolt.roster.index.all(), saved?.rows].map((all) => new Set(all?.map(({ message }) => message.id)));
  if (saved !== null) compare("the roster", { rows: [rows[0], rows[1]] }, "its disk");
  return found;
}

function isSet(value: unknown): boolean {
  if (value instanceof Map || value instanceof Set) return value.size > 0;
  return Array.isArray(value) ? value.length > 0 : Boolean(value);
}

function differenceText(kept: unknown, expected: unknown): string {
  const plain = (_: string, value: unknown): unknown =>
    value instanceof Map || value instanceof Set ? Object.fromEntries<unknown>(value.entries()) : value;
  const [left, right] = JSON.parse(JSON.stringify([kept, expected], plain)) as unknown[];
  const { path, ...at } = firstDifference(left, right) ?? { path: "", left, right };
  const text = (value: unknown): string => (value === undefined ? "nothing" : JSON.stringify(value).slice(0, 200));
  return `${path === "" ? "" : `at ${path} `}it has ${text(at.left)} in place of ${text(at.right)}`;
}
