/** The lock of a data directory, with real processes that live, die and race. */
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, readdirSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../../../../src/programs/trial/trial.ts";
import { lockDataDir, lockDataDirSoon, lockHolder, lockStopped } from "../../../../src/adapters/os/lockfile.ts";
import { scriptArguments } from "../../../support/joined-code.ts";
import { waitTimeoutMs } from "../../../support/timeouts.ts";
import { refusalOf } from "../../../support/refusal-of.ts";
import { canMount, smallDisk, tempFolder } from "../../../support/temp-folder.ts";

/** A process that is ready to lock the folder, then prints "locked" or the code, and lives until it is killed. */
async function contender(folder: string, around: readonly string[] = []): Promise<ChildProcessWithoutNullStreams> {
  const source = new URL("../../../../src/adapters/os/lockfile.ts", import.meta.url).href;
  const script = `const { lockDataDir } = await import(${JSON.stringify(source)});
    process.stdout.write("ready\\n");
    await new Promise((resolve) => process.stdin.once("data", resolve));
    try { lockDataDir(${JSON.stringify(folder)}); process.stdout.write("locked\\n"); }
    catch (caught) { process.stdout.write((caught.refusal?.code ?? String(caught)) + "\\n"); }`;
  const command = [...around, process.execPath, ...scriptArguments(script)];
  const child = spawn(command[0] ?? "", command.slice(1));
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
  return child;
}

async function attempt(child: ChildProcessWithoutNullStreams): Promise<string> {
  child.stdin.write("go\n");
  const [text] = (await once(child.stdout, "data")) as [Buffer];
  return text.toString().trim();
}

test("SY-12 a locked directory is refused until it is released, and names the holder", () => {
  const folder = tempFolder();
  const lock = lockDataDir(folder);
  const refusal = refusalOf(() => lockDataDir(folder));
  expect(refusal).toMatchObject({ code: "DATA_DIR_BUSY", value: join(folder, "lock.1") });
  expect(refusal.message).toContain(String(process.pid));
  lock.release();
  expect(readdirSync(folder)).toEqual(["lock.1"]);
  lockDataDir(folder).release();
  expect(readdirSync(folder)).toEqual(["lock.2"]);
});

test("SY-12 whoever meets the lock of a command is told to wait for it, and not to stop a server", () => {
  const folder = tempFolder();
  const lock = lockStopped(folder, "again");
  for (const take of [() => lockDataDir(folder), () => lockStopped(folder, "again")]) {
    const { code, message, next } = refusalOf(take);
    expect(`${code} ${message} ${next}`).toMatch(/^DATA_DIR_BUSY A command of vigocli.* wait until it has ended/u);
  }
  expect(lockHolder(folder)).toBe(process.pid);
  lock.release();
});

test("SY-12 two directories are locked apart, and releasing twice frees nobody else's lock", () => {
  const one = tempFolder();
  const two = tempFolder();
  const first = lockDataDir(one);
  lockDataDir(two).release();
  first.release();
  const second = lockDataDir(one);
  first.release();
  expect(refusalOf(() => lockDataDir(one)).code).toBe("DATA_DIR_BUSY");
  second.release();
});

test("SY-12 a killed process that its parent leaves on the list as a zombie holds no lock", async () => {
  const folder = tempFolder();
  // The shell becomes a program that never asks after its child.
  const shell = await contender(folder, ["sh", "-c", 'exec 3<&0; "$@" <&3 & exec sleep 60', "sh"]);
  expect(await attempt(shell)).toBe("locked");
  const holder = Number(readFileSync(join(folder, "lock.1"), "utf8").split(" ")[0]);
  expect(holder).not.toBe(shell.pid);
  expect(refusalOf(() => lockDataDir(folder)).message).toContain(String(holder));
  process.kill(holder, "SIGKILL");
  // Its first thread can be a zombie while another still ends.
  await eventually(
    () => Promise.resolve(/^\d+ \(.*\) Z (?:\S+ ){16}1 /u.test(readFileSync(`/proc/${holder}/stat`, "utf8"))),
    waitTimeoutMs,
    () => readFileSync(`/proc/${holder}/stat`, "utf8"),
  );
  lockDataDir(folder).release();
});

test("SY-12 the lock of a killed process is cleared, that of a living one is not", async () => {
  const folder = tempFolder();
  const child = await contender(folder);
  expect(await attempt(child)).toBe("locked");
  expect(refusalOf(() => lockDataDir(folder)).message).toContain(String(child.pid));
  child.kill("SIGKILL");
  await once(child, "exit");
  expect(existsSync(join(folder, "lock.1"))).toBe(true);
  lockDataDir(folder).release();
});

test("SY-12 a lock whose process id now belongs to another program is stale, and so is one that makes no sense", () => {
  const folder = tempFolder();
  const lock = lockDataDir(folder);
  const mine = readFileSync(join(folder, "lock.1"), "utf8").split(" ");
  lock.release();
  const earlier = [mine[0], `${mine[1]?.split("/")[0] ?? ""}/1`, "someone"].join(" ");
  for (const stale of [earlier, `${process.pid} another-boot/77 someone`, "", "nonsense", "0 - x"]) {
    const path = join(folder, "lock.1000");
    writeFileSync(path, stale);
    lockDataDir(folder).release();
    expect(readdirSync(folder), stale).toEqual(["lock.1001"]);
    rmSync(join(folder, "lock.1001"));
  }
});

test("SY-12 of several processes that race for a stale lock exactly one gets it", async () => {
  const folder = tempFolder();
  writeFileSync(join(folder, "lock.7"), "nonsense");
  const racers = await Promise.all(Array.from({ length: 5 }, () => contender(folder)));
  const outcomes = await Promise.all(racers.map(attempt));
  expect(outcomes.sort()).toEqual(["DATA_DIR_BUSY", "DATA_DIR_BUSY", "DATA_DIR_BUSY", "DATA_DIR_BUSY", "locked"]);
  expect(readdirSync(folder)).toEqual(["lock.8"]);
});

test("SY-12 who comes late with a number that was used gives way to the higher one", () => {
  const folder = tempFolder();
  lockDataDir(folder).release();
  lockDataDir(folder).release();
  const held = lockDataDir(folder);
  // As one that looked before the second holder came, and goes on only now, would leave it.
  writeFileSync(join(folder, "lock.2"), "nonsense");
  expect(refusalOf(() => lockDataDir(folder)).value).toBe(join(folder, "lock.3"));
  held.release();
  lockDataDir(folder).release();
  expect(readdirSync(folder)).toEqual(["lock.4"]);
});

test("SY-12 a holder in another container, whose process id says nothing here, counts by the touch of its file", () => {
  const folder = tempFolder();
  const lock = lockDataDir(folder);
  const path = join(folder, "lock.1");
  const [pid = "", started = "", unique = ""] = readFileSync(path, "utf8").trim().split(" ");
  lock.release();
  const elsewhere = join(folder, "lock.9");
  writeFileSync(elsewhere, `${pid} ${started} ${unique} pid:[1]\n`);
  const refusal = refusalOf(() => lockDataDir(folder));
  expect(refusal).toMatchObject({ code: "DATA_DIR_BUSY", value: elsewhere });
  expect(refusal.message).toContain("of another container");
  // Whoever would signal it would hit another process.
  expect(lockHolder(folder)).toBeNull();
  const longAgo = Date.now() / 1_000 - 11;
  utimesSync(elsewhere, longAgo, longAgo);
  lockDataDir(folder).release();
  expect(readdirSync(folder)).toEqual(["lock.10"]);
});

test("SY-12 a holder touches its file for as long as it holds it", async () => {
  const folder = tempFolder();
  const lock = lockDataDir(folder);
  const path = join(folder, "lock.1");
  const touched = (): number => statSync(path).mtimeMs;
  utimesSync(path, 1, 1);
  await eventually(
    () => Promise.resolve(touched() > 1_000),
    waitTimeoutMs,
    () => "it was not touched",
  );
  lock.release();
});

test("SY-12 a holder that stood still takes the directory again when another one has given it back", async () => {
  const folder = tempFolder();
  const lock = lockDataDir(folder);
  writeFileSync(join(folder, "lock.2"), "free\n");
  rmSync(join(folder, "lock.1"));
  await eventually(
    () => Promise.resolve(existsSync(join(folder, "lock.3"))),
    waitTimeoutMs,
    () => readdirSync(folder).join(),
  );
  expect(refusalOf(() => lockDataDir(folder)).message).toContain(String(process.pid));
  lock.release();
  lockDataDir(folder).release();
});

test("SY-12 AG-1 who keeps in memory what the directory holds is told that another one had it meanwhile", async () => {
  const folder = tempFolder();
  let lost = 0;
  const lock = lockDataDir(folder, () => void lost++);
  // As `vigo run --once` of another container does: it takes the lock, writes, and gives it back.
  writeFileSync(join(folder, "lock.2"), "free\n");
  rmSync(join(folder, "lock.1"));
  await eventually(
    () => Promise.resolve(lost > 0),
    waitTimeoutMs,
    () => "it was not told",
  );
  lock.release();
  expect(readdirSync(folder)).toEqual(["lock.2"]);
});

test("SY-12 a server that follows one of another container waits until that one counts as dead", async () => {
  const folder = tempFolder();
  lockDataDir(folder).release();
  const lock = lockDataDir(folder);
  const mine = readFileSync(join(folder, "lock.2"), "utf8").trim().split(" ");
  lock.release();
  const elsewhere = join(folder, "lock.9");
  writeFileSync(elsewhere, `${mine.slice(0, 3).join(" ")} pid:[1]\n`);
  const touch = (agoS: number): void => utimesSync(elsewhere, Date.now() / 1_000 - agoS, Date.now() / 1_000 - agoS);
  // It lives: it touches its file.
  touch(8);
  setTimeout(() => touch(0), 600);
  await expect(lockDataDirSoon(folder)).rejects.toMatchObject({ refusal: { code: "DATA_DIR_BUSY" } });
  touch(8);
  (await lockDataDirSoon(folder)).release();
  expect(readdirSync(folder)).toEqual(["lock.10"]);
});

test.skipIf(!canMount)("a program can end in order on a disk that has no room to free its lock", () => {
  const { path } = smallDisk("64k");
  const lock = lockDataDir(path);
  expect(() => writeFileSync(join(path, "filler"), new Uint8Array(65_536))).toThrow("ENOSPC");
  lock.release();
  expect(lockHolder(path)).toBe(process.pid);
});
