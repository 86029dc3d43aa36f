/** The running processes that a program has started, read from /proc; none on systems without it. */
import type { ChildProcess } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";

/** Programs that leave packages half changed when they are killed; the system keeps 15 characters of a name. */
const packageManagers = new Set(
  "apt apt-get aptitude dpkg unattended-upgr rpm dnf dnf5 yum zypper pacman apk".split(" "),
);
/** Verbs of systemctl that return only when units have stopped. */
const stopping = /^(?:stop|isolate|.*restart)$/;

interface Process {
  readonly pid: number;
  readonly name: string;
  readonly parent: number;
  readonly session: number;
}

/** Whether the program, or one that it has started, is changing packages. */
export function changesPackages(program: ChildProcess): boolean {
  return startedBy(program).some(({ name }) => packageManagers.has(name));
}

/** Whether the program waits until systemd has stopped the unit, as `vigo.service`, or `any`. */
export function waitsForStop(program: ChildProcess, unit: string): boolean {
  const names = [unit, unit.replace(/\.service$/u, "")];
  return startedBy(program).some(({ pid, name }) => {
    if (name !== "systemctl") return false;
    const words = (read(`/proc/${pid}/cmdline`) ?? "").split("\0");
    return words.some((word) => stopping.test(word)) && (unit === "any" || words.some((word) => names.includes(word)));
  });
}

/** The program itself and all its descendants, also those with a session of their own. */
function startedBy({ pid: leader }: ChildProcess): readonly Process[] {
  if (leader === undefined) return [];
  const found = new Map<number, Process>();
  let rest = processes();
  for (let before = -1; before < found.size;) {
    before = found.size;
    const isOurs = ({ pid, parent, session }: Process): boolean =>
      pid === leader || session === leader || found.has(parent);
    for (const one of rest) if (isOurs(one)) found.set(one.pid, one);
    rest = rest.filter(({ pid }) => !found.has(pid));
  }
  return [...found.values()];
}

function processes(): readonly Process[] {
  return numbersIn("/proc").flatMap((pid) => {
    // NUMBER (NAME) STATE PARENT GROUP SESSION ...; a name may hold spaces and brackets.
    const [, name, state, parent, session] =
      /^\d+ \((.*)\) (\S) (\d+) \d+ (\d+) /su.exec(read(`/proc/${pid}/stat`) ?? "") ?? [];
    if (name === undefined || state === "Z") return [];
    return [{ pid, name, parent: Number(parent), session: Number(session) }];
  });
}

function numbersIn(folder: string): readonly number[] {
  try {
    return readdirSync(folder).map(Number).filter(Number.isInteger);
  } catch {
    return [];
  }
}

/** Undefined when it has ended meanwhile. */
function read(path: string): string | undefined {
  try {
    return readFileSync(path, "latin1");
  } catch {
    return undefined;
  }
}
