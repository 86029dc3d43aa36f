/** The network of `vigosim real --on netns`, with real sockets in its hosts. */
import { execFileSync, spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { existsSync, readlinkSync } from "node:fs";
import { connect } from "node:net";
import { text as readText } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { Network } from "../../sim/real/network/network.ts";
import { networkRefusal, thisSystem } from "../../sim/real/network/preflight.ts";
import { LinkConditions, type LinkRule } from "../../sim/world/link-conditions.ts";

const group = "239.7.7.7";
const port = 7_000;
const always = 1_000_000;
const cut = { type: "cut", carries: "all" } as const;
const numbers = Array.from({ length: 60 }, (_, at) => String(at).padStart(2, "0"));

async function startProbe(network: Network, host: number) {
  const script = fileURLToPath(new URL("../support/network-probe.mjs", import.meta.url));
  const command = network.command(host, process.execPath, [script, group, String(port)]);
  const child = spawn(...command, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
  const heard: string[] = [];
  const echoed: string[] = [];
  child.on("message", (report: { heard?: string; echoed?: string }) => {
    if (report.heard !== undefined) heard.push(report.heard);
    else if (report.echoed !== undefined) echoed.push(report.echoed);
    else child.emit("done");
  });
  await once(child, "done");
  const send = async (texts: readonly string[], address?: string): Promise<void> => {
    child.send({ texts, address });
    await once(child, "done");
  };
  return { child, heard, echoed, send };
}

/** Three hosts. Faults are on the link from a to b. */
async function openSite(seed = 1, segments: number[] = []) {
  const network = await Network.open({ hosts: 3, seed, segments });
  onTestFinished(() => network.close());
  const [a, b, c] = await Promise.all([startProbe(network, 0), startProbe(network, 1), startProbe(network, 2)]);
  const impose = (...effects: LinkRule["effect"][]): Promise<void> => {
    const conditions = new LinkConditions(0, 0);
    for (const effect of effects) conditions.add({ from: new Set([0]), to: new Set([1]), effect });
    return network.apply(conditions);
  };
  /** What b hears of these datagrams. A last one over the healed link shows that no more will come. */
  const through = async (texts: readonly string[], ...effects: LinkRule["effect"][]): Promise<string[]> => {
    await impose(...effects);
    await a.send(texts);
    await impose();
    await a.send(["end"]);
    await expect.poll(() => b.heard).toContain("end");
    return b.heard.splice(0).slice(0, -1);
  };
  return { network, a, b, c, impose, through };
}

function loss(perMillion: number, burst = 0, multicastOnly = true): LinkRule["effect"] {
  return { type: "loss", perMillion, burst, multicastOnly };
}

/** Starts a process that opens a network of one host and then runs `script`. */
function startOwner(wrapper: readonly string[], script: string): ChildProcessWithoutNullStreams {
  const module = new URL("../../sim/real/network/network.ts", import.meta.url).href;
  const code = `import { Network } from "${module}"; import { spawn } from "node:child_process";
    const network = await Network.open({ hosts: 1, seed: 1 }); ${script}`;
  const words = [...wrapper, process.execPath, "--import=tsx", "--input-type=module", "-e", code];
  const owner = spawn("env", words, { detached: true });
  onTestFinished(() => void owner.kill("SIGKILL"));
  return owner;
}

test("all that is missing is named", async () => {
  const bare = { platform: "linux", isRoot: false, programFolders: [], tunDevice: "/dev/net/none" };
  expect(networkRefusal(64)).toBeNull();
  expect(networkRefusal(3, bare)?.message).toContain(": python3, ip, nsenter, /dev/net/none, root.");
  expect(networkRefusal(3, { ...thisSystem(), platform: "darwin" })?.message).toContain(": Linux.");
  await expect(Network.open({ hosts: 65, seed: 1 })).rejects.toThrow("NETNS_TOO_LARGE");
});

test("root without capabilities, as in a container, is told the cause", async () => {
  const owner = startOwner(["setpriv", "--bounding-set=-sys_admin", "--inh-caps=-sys_admin"], "await network.close()");
  expect(await readText(owner.stderr)).toMatch(/NETNS_FAILED: .*unshare: Operation not permitted/u);
});

test("networks side by side leave the machine alone, and lose datagrams by their seeds", async () => {
  const sites = await Promise.all([openSite(1), openSite(1), openSite(2)]);
  for (const words of [["address"], ["route", "show", "table", "all"]]) {
    expect(execFileSync("ip", words, { encoding: "utf8" })).not.toMatch(/10\.77\.255\.254|mtu 65521/u);
  }
  const [first, same, other] = await Promise.all(sites.map(({ through }) => through(numbers, loss(always / 2))));
  expect(first).toEqual(same);
  expect(first).not.toEqual(other);
  expect(Math.abs((first?.length ?? 0) - 30)).toBeLessThan(10);
  const [{ network, a, impose }] = sites;
  await network.close();
  await expect.poll(() => a.child.signalCode).toBe("SIGKILL");
  await expect(impose()).rejects.toThrow("NETNS_FAILED");
});

test("RW-7 a network and its programs go when the process group of its owner is killed", async () => {
  const owner = startOwner(
    [],
    `const holder = network.command(0, "true", [])[1][0].replace("--net=", "");
    const words = ["-c", "echo $0 /proc/$$/ns/net; exec sleep 1800", holder];
    spawn(...network.command(0, "sh", words), { stdio: "inherit", detached: true });`,
  );
  const holders = String(await once(owner.stdout, "data"))
    .trim()
    .split(" ");
  expect(holders.map((path) => readlinkSync(path))).not.toContain(readlinkSync("/proc/self/ns/net"));
  process.kill(-Number(owner.pid), "SIGKILL");
  await expect.poll(() => holders.filter((path) => existsSync(path))).toEqual([]);
});

test("datagrams meet the conditions of their own link", async () => {
  const { a, b, c, impose, through } = await openSite();
  await impose(cut);
  await b.send(["back"]);
  expect(await through(["cut"], cut)).toEqual([]);
  await expect.poll(() => [a.heard, c.heard]).toEqual([["back"], ["back", "cut", "end"]]);
  expect(await through(["x"], { type: "cut", carries: "streams" })).toEqual(["x"]);
  expect(await through(["123", "1234"], { type: "mtu", bytes: 3 })).toEqual(["123"]);
  expect(await through(["x"], { type: "duplicate", perMillion: always })).toEqual(["x", "x"]);
  const [flipped = ""] = await through(["\0"], { type: "corrupt", perMillion: always });
  expect(flipped.charCodeAt(0).toString(2)).toMatch(/^10*$/u);
  const beforeBurst = await through(numbers, loss(always / 5, 1_000));
  expect(beforeBurst).toEqual(numbers.slice(0, Math.min(30, beforeBurst.length)));

  await impose({ type: "delay", minUs: 200_000, maxUs: 200_000 });
  const startedMs = performance.now();
  await a.send(["late"]);
  await expect.poll(() => b.heard.splice(0)).toEqual(["late"]);
  expect(performance.now() - startedMs).toBeGreaterThan(195);

  await impose({ type: "reorder", perMillion: always / 2, byUs: 500_000 });
  await a.send(numbers);
  await expect.poll(() => b.heard.toSorted()).toEqual(numbers);
  expect(b.heard).not.toEqual(numbers);
});

test("streams wait during a cut or a loss, are delayed, and ignore faults of datagrams", async () => {
  const { network, a, impose } = await openSite();
  for (const effect of [cut, loss(always, 0, false)]) {
    await impose(effect);
    await a.send(["held"], network.address(1));
    await a.send(["free"], network.address(2));
    await expect.poll(() => a.echoed).toContain("free");
    expect(a.echoed.splice(0)).toEqual(["free"]);
    await impose();
    await expect.poll(() => a.echoed.splice(0)).toEqual(["held"]);
  }
  const delay = { type: "delay", minUs: 100_000, maxUs: 150_000 } as const;
  await impose({ type: "cut", carries: "multicast" }, loss(always), { type: "mtu", bytes: 0 }, delay);
  const startedMs = performance.now();
  await a.send(["late"], network.address(1));
  await expect.poll(() => a.echoed).toEqual(["late"]);
  expect(performance.now() - startedMs).toBeGreaterThan(195);
});

test("a forwarded port reaches a host that is cut off or has moved", async () => {
  const { network, a, impose, through } = await openSite();
  const forwarded = await network.forward(1, port);
  const echo = (text: string): Promise<string> => readText(connect(forwarded, "127.0.0.1").end(text));
  const conditions = new LinkConditions(0, 0);
  conditions.add({ from: null, to: null, effect: cut });
  await network.apply(conditions);
  expect(await echo("x".repeat(3_000_000))).toHaveLength(3_000_000);
  expect(await readText(connect(await network.forward(1, port + 1), "127.0.0.1"))).toBe("");
  await impose();
  expect(await network.move(1)).toBe("10.77.0.4");
  expect(await echo("moved")).toBe("moved");
  await a.send(["old"], "10.77.0.2");
  await a.send(["new"], network.address(1));
  await expect.poll(() => a.echoed).toEqual(["new"]);
  expect(await through(["x"])).toEqual(["x"]);
});

test("only replays and noise reach another segment", async () => {
  const { network, a, c, through } = await openSite(1, [0, 0, 1]);
  await a.send(["before"]);
  await network.capture(0);
  await a.send(["kept"]);
  await network.replay(0, [2]);
  await network.noise({ to: [2], group, port, count: 2, bytes: 2_000 });
  await network.noise({ to: [2], group, port, count: 1, bytes: 65_535 });
  await expect.poll(() => c.heard.map(({ length }) => length)).toEqual(["kept".length, 2_000, 2_000, 65_493]);
  expect(await through([])).toEqual(["before", "kept"]);
});
