/** Finds the offset of this machine's time zone. */
import { spawnSync } from "node:child_process";

/**
 * By how much local clocks are ahead of UTC at that moment. Node takes a `TZ` with rules of its own, such as `IST-5:30`,
 * for UTC, so `date` is asked about any `TZ`.
 */
export function localOffsetMs(ms: number, env: NodeJS.ProcessEnv = process.env): number {
  const words = ["-d", `@${Math.floor(ms / 1_000)}`, "+%z"];
  const asked = env["TZ"] === undefined ? null : spawnSync("date", words, { env, encoding: "utf8", timeout: 5_000 });
  const [, sign, hours, minutes] = /^([+-])(\d\d)(\d\d)\n$/u.exec(asked?.status === 0 ? asked.stdout : "") ?? [];
  if (sign === undefined) return -60_000 * new Date(ms).getTimezoneOffset();
  return (sign === "-" ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes));
}
