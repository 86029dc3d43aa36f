/** An agent with authors, on a folder that stands for its machine, and a bolt that answers as the test says. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createLoggers } from "../../../../src/adapters/os/log.ts";
import type { AgentReply, Served } from "../../../../src/core/fleet-model/agent.ts";
import { readOrThrow } from "../../../../src/core/kernel/bytes.ts";
import { sha256Hex } from "../../../../src/core/kernel/digest.ts";
import { decodeAgentRequest, encodeAgentReply } from "../../../../src/core/wire/agent-frames.ts";
import { AuthorsGate } from "../../../../src/programs/agent/authors/gate.ts";
import { pinAtEnrollment, savePin } from "../../../../src/programs/agent/authors/pin.ts";
import { loadAuthors } from "../../../../src/programs/agent/authors/saved.ts";
import { dryRun } from "../../../../src/programs/agent/dry-run/command.ts";
import { DryRunJobs } from "../../../../src/programs/agent/dry-run/jobs.ts";
import { machineOf, placeIn, run } from "../../../../src/programs/agent/run.ts";
import type { Connections } from "../../../../src/programs/agent/running-agent.ts";
import { statusText } from "../../../../src/programs/agent/status.ts";
import { bolt, door, east, same, servedAgent } from "../../../support/agent-harness.ts";
import {
  anna,
  bob,
  db1,
  eve,
  firstList,
  listOf,
  motd,
  offerOf,
  policySaying,
  released,
  spare,
  web1,
  type Offer,
} from "../../../support/authors.ts";
import { enrolledState } from "../../../support/enrolled-state.ts";
import { held, secondList, served, today, wrongOffers } from "../../../support/hostile-bolt.ts";
import { signatures } from "../../../support/peer-ends.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const quiet = (): void => undefined;
const log = {
  ...createLoggers({ level: "error", format: "json" }).of("agent"),
  debug: quiet,
  info: quiet,
  warn: quiet,
  error: quiet,
};
const unsigned = served({ catalog: offerOf(released(7)).catalog });

function answering(reply: AgentReply): Connections {
  return {
    close: quiet,
    send: ({ bytes }) => {
      const request = readOrThrow(decodeAgentRequest(bytes, signatures));
      const other: AgentReply =
        request.type === "file-part" ? { type: "file-part", bytes: Buffer.from("evil") } : reply;
      const answer: AgentReply = request.type === "report" ? { type: "noted", last: request.run.number } : other;
      return Promise.resolve({ ok: true, reply: encodeAgentReply(answer) });
    },
  };
}

class Machine {
  readonly root = tempFolder();
  readonly state = enrolledState(join(this.root, ".vigo"));

  static async holding(): Promise<Machine> {
    const machine = new Machine();
    expect(await machine.after(served(offerOf(held)))).toBe("web 50");
    return machine;
  }

  /** What one start of the agent makes of a missing /motd. */
  async after(reply: AgentReply): Promise<string | null> {
    const path = join(this.root, "motd");
    rmSync(path, { force: true });
    await run({ ...this.options(reply), log, once: true, stopRequested: new Promise(quiet) });
    return existsSync(path) ? readFileSync(path, "utf8") : null;
  }

  options(reply: AgentReply) {
    return { state: this.state, root: this.root, write: quiet, openConnections: () => answering(reply) };
  }

  path(name: string): string {
    return join(this.state.folder, name);
  }

  status(): string {
    return statusText(this.state, "table");
  }
}

test("AU-2 AU-4 AU-6 T13 whatever a bolt puts together, the machine stays as its authors signed", async () => {
  const machine = await Machine.holding();
  for (const [what, offer] of Object.entries(wrongOffers()))
    expect([what, await machine.after(served(offer))]).toEqual([what, "web 50"]);
  expect(machine.status()).toMatch(
    /of 1970.* old\), signed by bob\n.*list 2: bob, spare.*first use\n.*POLICY_NOT_SIGNED/u,
  );
  expect(machine.state.loadWork()?.last?.outcomes[0]?.detail).toContain("POLICY_NOT_SIGNED");
  expect(await machine.after(served(offerOf(released(51, today))))).toBe("web 51");
  expect(machine.status()).not.toContain("refused");
});

test("AU-2 under a list that needs two signatures, one author is not enough, also when signing twice", async () => {
  const machine = await Machine.holding();
  const lists = [...today.lists, listOf([secondList], [anna, bob, spare], [bob, spare], 2)];
  const offer = (number: number, ...by: (typeof bob)[]): AgentReply => served(offerOf(released(number, { lists, by })));
  expect(await machine.after(offer(60, bob, spare))).toBe("web 60");
  for (const by of [[bob], [bob, bob], [bob, eve]]) expect(await machine.after(offer(61, ...by))).toBe("web 60");
  expect(machine.status()).toContain("1 of 2 signatures");
});

test("AU-7 AU-17 after 40 changes of the list one check-in makes a machine current, and one turns it off", async () => {
  const machine = await Machine.holding();
  const lists = [...today.lists];
  for (let change = 0; change < 40; change++) lists.push(listOf(lists.slice(-1), [bob, spare], [bob]));
  expect(await machine.after(served(offerOf(released(3, { ...today, lists }))))).toBe("web 3");
  lists.push(listOf(lists.slice(-1), [], [bob], 0));
  expect(await machine.after(served(offerOf(released(4, { lists }))))).toBe("web 4");
  expect(await machine.after(unsigned)).toBe("web 7");
});

test("AU-16 a list that came after authors were off does not count as pinned", async () => {
  const machine = new Machine();
  savePin(machine.state, { list: firstList.hash, number: 0 });
  await machine.after(served(offerOf(held)));
  expect(loadAuthors(machine.state.folder)).toMatchObject({ isPinned: true });
  const off = listOf([secondList], [], [bob], 0);
  const lists = [...today.lists, off, listOf([off], [eve, spare], [eve])];
  expect(await machine.after(served(offerOf(released(1, { lists, by: [eve] }))))).toBe("web 1");
  expect(loadAuthors(machine.state.folder)).toMatchObject({ isPinned: false });
});

test("FI-10 other bytes for a signed source are not written", async () => {
  const machine = await Machine.holding();
  const source = { path: "files/a", digest: sha256Hex(Buffer.from("good")), size: 4 };
  const policy = policySaying("new", { ...motd, path: "/a", source });
  expect(await machine.after(served(offerOf(released(51, { ...today, policy }))))).toBe("web new");
  expect(existsSync(join(machine.root, "a"))).toBe(false);
});

test("AU-13 T51 no crash between the writes and no damaged file brings an older or an unsigned policy", async () => {
  const machine = await Machine.holding();
  const names = ["authors", "authors.previous", "work.previous", "work"];
  const old = new Map(names.map((name) => [name, readFileSync(machine.path(name))]));
  await machine.after(served(offerOf(released(51, today))));
  for (const written of [3, 2, 1]) {
    for (const name of names.slice(written)) writeFileSync(machine.path(name), old.get(name) ?? "");
    expect(await machine.after(served(offerOf(held)))).toBe("web 51");
  }
  for (const name of [...names, "signed"]) {
    writeFileSync(machine.path(name), "spoiled");
    expect(await machine.after(unsigned)).toBe("web 51");
  }
  for (const lose of [(path: string) => writeFileSync(path, ""), rmSync]) {
    for (const name of names.slice(0, 2)) lose(machine.path(name));
    expect(await machine.after(unsigned)).toBe(null);
    expect(await machine.after(served(offerOf(held)))).toBe(null);
    expect(machine.status()).toContain("AUTHORS_LOST");
  }
  savePin(machine.state, { list: secondList.hash, number: 50 });
  expect(await machine.after(served(offerOf(held)))).toBe("web 50");
});

test("AU-13 a release that the disk does not take is not applied", async () => {
  const machine = await Machine.holding();
  const gate = new AuthorsGate(machine.state.folder);
  rmSync(machine.path("authors"));
  mkdirSync(machine.path("authors/x"), { recursive: true });
  expect(gate.pass(served(offerOf(released(51, today))) as Served, web1, null).type).toBe("same");
});

test("AU-16 a machine with a pin takes nothing before that release, and an old pin does not set it back", async () => {
  const machine = new Machine();
  pinAtEnrollment(machine.state, { list: secondList.hash, number: 50 });
  for (const reply of [unsigned, served(offerOf(released(99))), served(offerOf(released(49, today)))])
    expect(await machine.after(reply)).toBeNull();
  expect(await machine.after(served(offerOf(held)))).toBe("web 50");
  expect(() => pinAtEnrollment(machine.state, { list: firstList.hash, number: 1 })).toThrow("AUTHORS_DIFFER");
  pinAtEnrollment(machine.state, { list: secondList.hash, number: 1 });
  machine.state.replaceIdentity(machine.state.openKey(signatures), placeIn(machine.state));
  expect(await machine.after(served(offerOf(released(49, today))))).toBe("web 50");
});

test("AU-2 what was signed for its old name is not applied under the new one", async () => {
  const machine = new Machine();
  new AuthorsGate(machine.state.folder).pass(served(offerOf(held, db1)) as Served, db1, null);
  expect(await machine.after(same)).toBeNull();
  expect(await machine.after({ ...same, signing: offerOf(held, db1).signing })).toBeNull();
  expect(await machine.after(served(offerOf(held)))).toBe("web 50");
});

test("AU-11 a guard runs only in a dry run that is signed as one, under the machine's own name, and once", async () => {
  const machine = await Machine.holding();
  const mark = join(machine.root, "guards");
  const guarded = {
    kind: "command",
    name: "a",
    run: "true",
    unless: `echo {{ envoy.hostname }} >> ${mark}`,
    onlyIf: null,
  } as const;
  const policy = policySaying("50", {
    ...guarded,
    creates: null,
    cwd: null,
    timeoutS: 9,
    refreshOnly: false,
    dependsOn: [],
    notify: [],
  });
  const asRelease = offerOf(released(60, { ...today, policy }));
  const asDryRun = offerOf(released(60, { ...today, policy, namespace: "vigo-dry-run" }));
  const given = ({ catalog, ...rest }: Partial<Offer>): AgentReply => ({
    type: "dry-run",
    hostname: db1,
    version: 1,
    isLive: true,
    catalog: catalog?.bytes ?? null,
    ...rest,
  });
  const job = (offer: Partial<Offer>): Promise<void> => {
    const gate = new AuthorsGate(machine.state.folder);
    const jobs = new DryRunJobs({
      machine: machineOf(machine, placeIn(machine.state)),
      log,
      gate,
      shutdown: new AbortController().signal,
    });
    jobs.take((request) => answering(given(offer)).send(request), door(east), 1);
    return jobs.ended();
  };
  const bare = { catalog: asRelease.catalog };
  for (const offer of [bare, asRelease]) await job(offer);
  for (const offer of [bare, asDryRun])
    await expect(dryRun({ ...machine.options(given(offer)), version: "1" })).rejects.toThrow("POLICY_NOT_SIGNED");
  expect(existsSync(mark)).toBe(false);
  for (const offer of [asDryRun, asDryRun]) await job(offer);
  expect(readFileSync(mark, "utf8")).toBe(`${web1}\n`);
});

test("AU-20 a bolt gets one run in 30 seconds and one in a day, and a new catalog runs at once", async () => {
  const harness = servedAgent();
  const eager =
    (digit: string): typeof harness.respond =>
    (request) =>
      ({ ...bolt(digit)(request), nextMs: 1_000, push: 1, checked: { refused: null } }) as AgentReply;
  harness.respond = eager("1");
  harness.pass(65_000);
  expect(harness.applied).toHaveLength(3);
  harness.respond = eager("2");
  harness.pass(2_000);
  expect(harness.applied).toHaveLength(4);
  const gate = new AuthorsGate((await Machine.holding()).state.folder);
  expect(gate.pass({ ...same, nextMs: 600_000_000 }, web1, null).nextMs * 1.25).toBeLessThan(86_400_000);
});
