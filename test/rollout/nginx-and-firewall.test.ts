/**
 * Rollouts on three real bolts and twelve machines with systemd, nginx and nftables. Each has a network namespace of the
 * test's own, and its own /etc. This is `npm run test:rollout`.
 */
import { once } from "node:events";
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFailed, test } from "vitest";
import { required } from "../../src/core/kernel/assert.ts";
import { foundSpanner, Site, startOn } from "../support/namespace-site.ts";
import { Network, type NamespaceHost } from "../support/namespaces.ts";
import { longTest, waitTimeoutMs } from "../support/timeouts.ts";
import { programs } from "../support/run-program.ts";
import { sharedMounts, SystemdMachine } from "../support/systemd-machine.ts";
import { tempFolder } from "../support/temp-folder.ts";

const machinesEach = 4;
const seldom = { interval: 2_000, timeout: waitTimeoutMs };
const sitePath = "/etc/nginx/conf.d/site.conf";

/** The units of nginx and nftables are Debian's. */
const mounts = `
  set -e
  mount --make-rprivate /
  for own in /mnt /var/lib /var/log; do mount -t tmpfs none $own; done
  mkdir /mnt/changes /mnt/work /var/lib/nginx /var/log/nginx
  mount -t overlay -o lowerdir=/etc,upperdir=/mnt/changes,workdir=/mnt/work overlay /etc
  cp /lib/systemd/system/nginx.service /lib/systemd/system/nftables.service /mnt
  ${sharedMounts}
  cp /mnt/*.service /etc/systemd/system
  printf '[Service]\\nExecStart=%s %s run\\nStandardOutput=append:/var/log/vigo\\n' \\
    ${process.execPath} ${programs.vigo} > /etc/systemd/system/vigo.service
`;

interface Version {
  /** What nginx answers. */
  readonly page: string;
  readonly directive?: string;
  readonly firewall?: "accept" | "drop";
  /** Whether it also adds a file. */
  readonly adds?: boolean;
}

function crateOf({ page, directive = "", firewall = "accept", adds = false }: Version): string {
  const rules = `type filter hook output priority 0; policy ${firewall}; ct state established accept; oif lo accept;`;
  const resources = [
    {
      file: sitePath,
      content: `server { listen 8080; ${directive} return 200 ${page}; }\n`,
      notify: ["service nginx"],
    },
    ...(adds ? [{ file: "/etc/nginx/conf.d/added.conf", content: "# more\n", notify: ["service nginx"] }] : []),
    { service: "nginx", running: true },
    {
      file: "/etc/nftables.conf",
      content: `flush ruleset\ntable inet filter {\nchain output { ${rules} }\n}\n`,
      notify: ["service nftables"],
    },
    { service: "nftables", running: true },
    { health: "nginx answers", run: "curl -fsS --noproxy '*' -o /dev/null http://127.0.0.1:8080/" },
  ];
  return JSON.stringify({ resources });
}

/** The exit code and the output of vigocli, as one text. */
async function cli(site: Site, line: string): Promise<string> {
  const child = startOn(site.machine, "vigocli", "--config", site.config, ...line.split(" "));
  const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);
  return `${child.exitCode} ${out}${err}`;
}

async function startMachine({ namespace }: NamespaceHost, hostname: string, token: string): Promise<SystemdMachine> {
  const machine = await SystemdMachine.start(mounts, namespace);
  machine.ask("hostname", hostname);
  machine.ask(process.execPath, programs.vigo, "enroll", "--token", token, "--hostname", hostname);
  machine.ask("systemctl", "start", "vigo");
  return machine;
}

test("bad versions stop at their canaries and are taken back, and a good one outlives its bolt", longTest, async () => {
  const network = new Network(3 * (1 + machinesEach));
  const free = [...network.machines];
  const folder = tempFolder();
  const siteOf = (name: string): Site =>
    new Site(name, required(free.shift(), "a machine"), folder, "{tier1_interval: 3s}");
  const sites = [siteOf("east"), siteOf("north"), siteOf("west")] as const;
  const [east, north, west] = sites;
  for (const { config } of sites) appendFileSync(config, "checkin: {interval: 5s}\n");
  await foundSpanner(sites, folder);
  const machines: SystemdMachine[] = [];
  for (const site of sites) {
    const token = site.cli("envoys", "token", "create", "*", "--count", `${machinesEach}`).trim();
    for (const [at, place] of free.splice(0, machinesEach).entries())
      machines.push(await startMachine(place, `web${at + 1}.${site.name}.example.com`, token));
  }
  const onEach = (script: string): string[] => machines.map((one) => one.ask("sh", "-c", `${script} || true`));
  const pages = (): string[] => onEach("curl -s --noproxy '*' http://127.0.0.1:8080/");
  const all = (value: string): string[] => machines.map(() => value);
  /** The machines on which the file was written between the call of this and that of its result. */
  const writesOf = (path: string): (() => SystemdMachine[]) => {
    const before = onEach(`stat -c %z ${path}`);
    return () => onEach(`stat -c %z ${path}`).flatMap((now, at) => (now === before[at] ? [] : (machines[at] ?? [])));
  };
  const stacks = join(east.folder, "data", "stacks");
  const publish = (version: Version, options = " --wait"): Promise<string> => {
    writeFileSync(join(stacks, "configcrates", "web.vgo"), crateOf(version));
    return cli(east, `config publish --yes --force${options}`);
  };
  let sinceMs = performance.now();
  const tell = (what: string): void => {
    process.stdout.write(`${what}: ${Math.round((performance.now() - sinceMs) / 1_000)} s\n`);
    sinceMs = performance.now();
  };
  onTestFailed(() => void process.stdout.write(sites.map((site) => site.log().slice(-1_500)).join("\n")));

  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [web]}\n');
  expect(await publish({ page: "one" })).toMatch(/^0 /u);
  await expect.poll(pages, seldom).toEqual(all("one"));
  tell("all have the first version");

  writeFileSync(join(stacks, "rollout.vgo"), "waves: [{canaries: 1}, {share: 50%}, rest]\nguard: 15s\n");
  const broken = writesOf(sitePath);
  const typo = { page: "two", directive: "ssl_sesion_cache off;", adds: true };
  expect(await publish(typo)).toMatch(/^7 .*-u nginx; output: Job for .*halted in wave 1 of 3/su);
  await expect.poll(pages, seldom).toEqual(all("one"));
  expect(onEach("ls /etc/nginx/conf.d")).toEqual(all("site.conf"));
  process.stdout.write(await cli(west, "rollout status"));
  expect(await cli(west, "rollout abort --wait")).toMatch(/^0 /u);
  expect(broken()).toHaveLength(1);
  tell("a version that breaks nginx is halted, taken back and aborted");

  const closed = writesOf("/etc/nftables.conf");
  expect(await publish({ page: "one", firewall: "drop" })).toMatch(/^7 .*halted in wave 1 of 3/su);
  const [canary, ...others] = closed();
  const isRefused = (): string =>
    required(canary, "no canary").ask("sh", "-c", `${process.execPath} ${programs.vigo} status || true`);
  await expect.poll(isRefused, seldom).toContain("POLICY_TAKEN_BACK");
  await expect.poll(() => cli(north, "envoys list --source fanout"), seldom).toMatch(/(?:online.*){12}/su);
  await expect.poll(() => cli(north, "rollout status"), seldom).toMatch(/HALTED in wave 1.*reached no bolt/su);
  expect(onEach("nft list ruleset | grep -o 'policy [a-z]*'")).toEqual(all("policy accept"));
  process.stdout.write(await cli(north, "rollout status"));
  expect(await cli(north, "rollout abort --wait")).toMatch(/^0 /u);
  expect({ others, closed: closed() }).toEqual({ others: [], closed: [canary] });
  tell("a version that closes the firewall is taken back and aborted");

  expect(await publish({ page: "three" }, "")).toMatch(/^0 /u);
  await expect.poll(() => pages().filter((page) => page === "three").length, seldom).toBeGreaterThan(1);
  east.process?.kill("SIGKILL");
  await expect.poll(() => cli(west, "spanner bolt drain east --dead --yes"), seldom).toMatch(/^0 /u);
  await expect.poll(() => cli(north, "rollout status"), { ...seldom, timeout: 2 * waitTimeoutMs }).toMatch(/finished/u);
  await expect.poll(pages, seldom).toEqual(all("three"));
  tell("a good version finishes without the bolt that published it");
});
