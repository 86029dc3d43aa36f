/** Plays the faults of scenario/damage-faults.ts on the files and addresses of real servers and agents. */
import { X509Certificate, createPrivateKey } from "node:crypto";
import {
  closeSync,
  cpSync,
  existsSync,
  openSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { newCaValidity } from "../../../src/adapters/checks/certificate-dates.ts";
import { issueCa, issueLeaf } from "../../../src/adapters/crypto/certificate.ts";
import { backupPathOf } from "../../../src/adapters/os/backed-up-file.ts";
import { assertNever, required } from "../../../src/core/kernel/assert.ts";
import { tailOf } from "../../play/damage-faults.ts";
import type { DamageFault, Fault } from "../../scenario/fault-forms.ts";
import type { RealRun } from "./real-run.ts";
import { copyFolder, type RealServer } from "./server.ts";

type Of<Kind extends Fault["fault"]> = Extract<Fault, { fault: Kind }>;
type TailFault = Of<"disk-lose-tail" | "copy-lose-tail">;

/** The size of a page of SQLite. */
const pageBytes = 4_096;

/** Has an image taken of each disk that will lose its tail. */
export function planDamage(run: RealRun): void {
  for (const step of run.scenario.steps) {
    if (!("fault" in step) || (step.fault !== "disk-lose-tail" && step.fault !== "copy-lose-tail")) continue;
    run.schedule.at(tailOf(step), () => run.server(step.bolt).keepImage(imageOf(run, step)));
  }
}

/** No image of a scenario has a dot in its name. */
function imageOf({ folder }: RealRun, fault: TailFault): string {
  return join(folder, "images", `${fault.bolt}.${tailOf(fault)}`);
}

export async function performDamage(run: RealRun, fault: DamageFault): Promise<unknown> {
  switch (fault.fault) {
    case "disk-rot":
      return rot(run.server(fault.bolt), fault);
    case "copy-rot":
      return filesIn(join(run.server(fault.bolt).dataDir, "copies"))
        .filter((file) => file.endsWith(".db"))
        .forEach(spoil);
    case "disk-lose-tail":
    case "copy-lose-tail":
      return loseTail(run, run.server(fault.bolt), fault);
    case "certificate-ends":
      return Promise.all(fault.bolts.map((name) => endCertificate(run, run.server(name), fault)));
    case "new-tls-key": {
      const server = run.server(fault.bolt);
      return whileOff([server], () => ["cert", "key"].forEach((name) => rmSync(join(server.dataDir, "tls", name))));
    }
    case "take-address":
    case "swap-addresses":
      return passAddresses(run, fault);
    default:
      return assertNever(fault);
  }
}

/** Empties one or both copies of a file of an agent's state, as a power cut does on some file systems. */
export function emptyStateFile(stateFolder: string, { file, copies }: Of<"agent-damage">): void {
  const path = join(stateFolder, file);
  for (const one of copies === "both" ? [path, backupPathOf(path)] : [path])
    if (existsSync(one)) writeFileSync(one, "");
}

function rot(server: RealServer, { in: part, records }: Of<"disk-rot">): void {
  const folder = join(server.dataDir, "db");
  if (part === "files") return filesIn(join(folder, "files")).slice(0, records).forEach(spoil);
  server.isDamaged = true;
  spoil(join(folder, "vigo.db"));
}

function filesIn(folder: string): string[] {
  const entries = existsSync(folder) ? readdirSync(folder, { recursive: true, withFileTypes: true }) : [];
  return entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
}

/** Overwrites the first byte of every page, since a page that SQLite also has in its log would hide the damage. */
function spoil(file: string): void {
  const descriptor = openSync(file, "r+");
  for (let at = 0; at < statSync(file).size; at += pageBytes) writeSync(descriptor, Uint8Array.of(0xff), 0, 1, at);
  closeSync(descriptor);
}

async function loseTail(run: RealRun, server: RealServer, fault: TailFault): Promise<void> {
  const image = imageOf(run, fault);
  await server.cutPower();
  server.withRoom(() => {
    // What lies beside a database, such as the count of its commits, stays as it is.
    const part = fault.fault === "copy-lose-tail" ? "copies" : "db";
    const isOfSqlite = (file: string): boolean => /\.db(?:-wal|-shm)?$/u.test(file);
    const earlier = filesIn(join(image, part)).filter(isOfSqlite);
    if (earlier.length === 0) return;
    for (const file of filesIn(join(server.dataDir, part)).filter(isOfSqlite)) rmSync(file);
    for (const file of earlier) cpSync(file, file.replace(image, server.dataDir));
  });
  run.schedule.at(fault.until ?? fault.at, () => server.start());
}

/** Issues certificates under the server's own keys, so that all pins stay, and has it read them. */
async function endCertificate(run: RealRun, server: RealServer, fault: Of<"certificate-ends">): Promise<void> {
  const { at, after, of, renews, until } = fault;
  const valid = join(run.folder, "images", `${server.name}.tls.${at}`);
  const path = (name: string): string => join(server.dataDir, "tls", name);
  // An earlier fault may have taken the key of the CA away.
  const first = join(run.folder, "images", `${server.name}.tls`);
  if (!existsSync(first)) copyFolder(server.dataDir, first, "tls");
  cpSync(join(first, "tls", "ca_key"), path("ca_key"));
  copyFolder(server.dataDir, valid, "tls");
  const key = createPrivateKey(readFileSync(path("key")));
  const caKey = createPrivateKey(readFileSync(path("ca_key")));
  const nowMs = Date.now();
  const within = { ...newCaValidity(nowMs), endsMs: nowMs + after / 1_000 };
  if (of === "ca") {
    const own = new X509Certificate(readFileSync(join(first, "tls", "ca"))).subject.replace("CN=", "");
    writeFileSync(path("ca"), await issueCa(renews ? own : "An operator's CA", caKey, nowMs, within));
  }
  const listed = new X509Certificate(readFileSync(path("cert"))).subjectAltName ?? "";
  const names = listed.split(", ").map((name) => name.replace(/^(?:DNS|IP Address):/u, ""));
  const caPem = readFileSync(path("ca"), "utf8");
  writeFileSync(path("cert"), await issueLeaf({ names, key, caPem, caKey, within, nowMs }));
  if (of === "server" && !renews) rmSync(path("ca_key"));
  server.reload();
  if (until === undefined) return;
  run.schedule.at(until, () => {
    copyFolder(valid, server.dataDir, "tls");
    server.reload();
  });
}

function passAddresses(run: RealRun, fault: Of<"take-address" | "swap-addresses">): Promise<void> {
  const { site } = run;
  const servers = (fault.fault === "take-address" ? [fault.bolt, fault.from] : fault.bolts).map((name) =>
    run.server(name),
  );
  const hosts = servers.map(({ index }) => site.address(index).host);
  const takers = fault.fault === "take-address" ? servers.slice(0, 1) : servers;
  return whileOff(servers, async () => {
    for (const { index } of servers) await site.move(index);
    for (const [at, { index }] of takers.entries())
      await site.move(index, required(hosts[(at + 1) % hosts.length], "every machine has an address"));
  });
}

/** Makes a change while these servers are down. Those that ran start again. */
async function whileOff(servers: readonly RealServer[], change: () => unknown): Promise<void> {
  const running = servers.filter(({ isUp }) => isUp);
  for (const server of running) await server.crash();
  await change();
  await Promise.all(running.map((server) => server.start()));
}
