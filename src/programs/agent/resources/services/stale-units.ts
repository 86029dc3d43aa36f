/**
 * Asks systemd which units have changed on the disk since it loaded them. It says so for ever of a unit with a drop-in
 * that it cannot read, and on Debian 12 of a masked one with any drop-in. So a unit that a `daemon-reload` has not
 * helped is noted with the times of its files, and counts again only when those change.
 */
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { askSystemctl, type Runner } from "./systemctl.ts";
import { namesIn, valuesIn } from "./systemd-unit.ts";
import { unlessRefused } from "../../../../adapters/os/refused.ts";

const notesFolder = "/run/vigo/stale-units";
const properties = "--property=Id,LoadState,NeedDaemonReload,FragmentPath,DropInPaths";

interface StaleUnit {
  readonly note: string;
  readonly times: string;
}

export async function isAnyStale(names: readonly string[], ctx: Runner): Promise<boolean> {
  const stale = await staleAmong(names, ctx);
  return stale.some(({ note, times }) => unlessRefused(() => readFileSync(note, "utf8")) !== times);
}

/** Call this right after a `daemon-reload`. A note that cannot be written costs another reload in the next run. */
export async function noteStillStale(names: readonly string[], ctx: Runner): Promise<void> {
  for (const { note, times } of await staleAmong(names, ctx)) {
    unlessRefused(() => {
      mkdirSync(notesFolder, { recursive: true, mode: 0o755 });
      writeFileSync(note, times);
    });
  }
}

async function staleAmong(names: readonly string[], ctx: Runner): Promise<readonly StaleUnit[]> {
  if (names.length === 0) return [];
  const units = (await askSystemctl(["show", properties, "--", ...names], ctx)).split("\n\n").map(valuesIn);
  return units.flatMap((value) => {
    if (value("NeedDaemonReload") !== "yes" || value("LoadState") === "masked") return [];
    const paths = [value("FragmentPath"), ...namesIn(value("DropInPaths")).flatMap((path) => [path, dirname(path)])];
    const times = paths.map((path) => unlessRefused(() => statSync(path).ctimeMs)).join();
    return [{ note: join(notesFolder, value("Id")), times }];
  });
}
