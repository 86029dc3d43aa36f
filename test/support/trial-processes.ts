/** Finds what `npm start` has started. */
import { readdirSync, readFileSync } from "node:fs";
import { expect } from "vitest";

/** The processes of servers and agents whose folder the output names. */
export function processesOf(output: string): number[] {
  const folder = /Three servers in (\S+)/u.exec(output)?.[1] ?? "";
  expect(folder).not.toBe("");
  return readdirSync("/proc").flatMap((pid) => {
    try {
      const isOurs = /^\d+$/u.test(pid) && readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(`${folder}/`);
      return isOurs ? [Number(pid)] : [];
    } catch {
      return []; // it ended while we looked
    }
  });
}
