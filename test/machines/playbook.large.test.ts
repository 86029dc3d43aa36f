/**
 * The playbook of docs/examples, with Debian's Ansible, the newest one, and the real packages. The admin is not root,
 * neither on the laptop nor on the servers, which Ansible reaches by ssh.
 */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import type { StatusJson } from "../../src/adapters/status/status-json.ts";
import { bootstrapLine, buildRelease, ownProcessor } from "../support/built-release.ts";
import { architectures } from "../../src/packaging/build.ts";
import { canFollowGuides, GuideSite } from "../support/guide-site.ts";
import { longTest } from "../support/timeouts.ts";

const release = mkdtempSync(join(tmpdir(), "vigo-test-"));
beforeAll(() => buildRelease(release, { parts: ["deb", "vigocli"] }), longTest.timeout);
afterAll(() => rmSync(release, { recursive: true }));

type Hosts = Record<string, object>;
const { bolts: example } = parse(readFileSync("docs/examples/ansible/inventory.yml", "utf8")) as {
  bolts: { vars: object; hosts: Hosts };
};
const three = ["east", "west", "north"];
const keys = "/home/ada/vigo-keys/example-prod";

/** The database of dpkg is empty on these machines, although they have the files of these packages. */
const basePackages = ["libc6", "libgcc-s1", "libstdc++6", "passwd"].map(
  (name) =>
    `Package: ${name}\nStatus: install ok installed\nVersion: 9\nArchitecture: all\nMaintainer: -\nDescription: -\n`,
);

/** This plugin ends Ansible as soon as one host has finished the task that STOP_AT names. */
const interrupter = `import os, signal
from ansible.plugins.callback import CallbackBase
class CallbackModule(CallbackBase):
    def v2_runner_on_ok(self, result):
        if result.task_name == os.environ["STOP_AT"]:
            os.killpg(0, signal.SIGKILL)
`;

interface Run {
  readonly hosts?: Hosts;
  readonly options?: string;
  readonly stopAt?: string;
}

/** Where `.ci/unpack-ansible` has put it. */
const newest = ".build/ansible";
const hasNewest = existsSync(newest);
if (!hasNewest) process.stderr.write("\n*** SKIPPED: the newest Ansible (.ci/unpack-ansible) was NOT tested ***\n\n");

type Ansible = "Debian's" | "the newest";

/** Declares a test for each Ansible. */
function withEach(title: string, story: (ansible: Ansible) => Promise<void>): void {
  test.skipIf(!canFollowGuides)(`with Debian's Ansible, ${title}`, longTest, () => story("Debian's"));
  test.skipIf(!canFollowGuides || !hasNewest)(`with the newest Ansible, ${title}`, longTest, () => story("the newest"));
}

async function siteOf(ansible: Ansible, names: readonly string[]) {
  const site = new GuideSite(release, ["laptop", ...names]);
  for (const name of ["laptop", ...names]) {
    await site.setUp(name);
    site.diskOf(name).write("/var/lib/dpkg/status", basePackages.join("\n"));
    site.shellOf(name)(`useradd -m -p '*' ada; cp -r .ssh ~ada; chown -R ada: ~ada
      echo 'ada ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/ada`);
  }
  const disk = site.diskOf("laptop");
  const laptop = site.shellOf("laptop");
  cpSync("docs/examples/ansible", disk.path("/srv"), { recursive: true });
  execFileSync("sh", ["-c", 'cp "$0"/vigosrv_*.deb "$0"/vigocli_*.deb "$1"', release, disk.path("/srv")]);
  disk.write("/srv/callback_plugins/interrupter.py", interrupter);
  // The machines have no terminals for ssh to allocate. Pipelining only saves time.
  disk.write("/srv/ansible.cfg", "[ssh_connection]\nusetty = false\npipelining = true\n");
  if (ansible === "the newest") execFileSync("cp", ["-a", newest, disk.path("/srv/ansible")]);
  const program = ansible === "the newest" ? "ansible/bin/python ansible/bin/ansible-playbook" : "ansible-playbook";
  laptop("dpkg -i /srv/vigocli_*.deb; rm /etc/sudoers.d/ada");

  /** Returns the messages, the recap and the exit code. All output, at its most verbose, is added to /srv/all.log. */
  const play = ({ hosts = example.hosts, options = "", stopAt = "" }: Run = {}): string => {
    const vars = { ...example.vars, vigo_package: `vigosrv_*_${architectures[ownProcessor]}.deb` };
    disk.write("/srv/inventory.yml", stringify({ all: { vars: { ansible_become: true } }, bolts: { vars, hosts } }));
    const said = laptop(`cd /srv; code=0
      LANG=C.UTF-8 STOP_AT='${stopAt}' runuser -u ada -- setsid -w \\
        ${program} -vvv -i inventory.yml spanner.yml ${options} </dev/null >run.log 2>&1 || code=$?
      cat run.log >> all.log
      grep -E '^(.?ERROR|fatal|.(DEPRECATION )?WARNING|    "(msg|stderr)": "[^"]|        "Warning: .*Next)| : ok=' run.log || true; echo "exit $code"`);
    if (process.env["VIGO_SHOW_GUIDES"] === "1") process.stdout.write(`# ${options}${stopAt}\n${said}\n`);
    return said;
  };
  const statusOf = (name: string) => JSON.parse(site.shellOf(name)("vigocli spanner status -o json")) as StatusJson;
  const patternsAt = (name: string) =>
    Object.fromEntries(statusOf(name).bolts.map((bolt) => [bolt.name, bolt.patterns.toSorted().join()]));
  return { site, laptop, play, statusOf, patternsAt };
}

withEach("one run makes three bolts, a second nothing, and a fourth joins", async (ansible) => {
  const { site, laptop, play, statusOf, patternsAt } = await siteOf(ansible, [...three, "south", "mail1"]);
  const west = site.shellOf("west");
  const south = site.shellOf("south");
  expect(play({ hosts: { ...example.hosts, "south.example.com": {} } })).toMatch(/each its vigo_patterns.*exit 2$/su);
  expect(play({ options: "--check" })).toMatch(/would become a bolt.*exit 0$/su);
  west("test ! -e /srv/vigo");
  laptop(`test ! -e ${keys}`);

  expect(play({ options: "-e ansible_pipelining=false" })).toMatch(/exit 0$/u);
  await expect.poll(() => west("vigocli spanner status --verify"), { interval: 1_000 }).toContain("are equal");
  const patterns = { east: "", west: "cache*.example.com,db*.example.com", north: "app*.example.com" };
  expect(patternsAt("west")).toEqual(patterns);
  expect(laptop(`stat -c '%U %a' ${keys} ${keys}/*.key`)).toBe("ada 700\nada 600\nada 600");

  const traces = `systemctl show -p InvocationID vigosrv; stat -c '%n %y' /etc/vigo/* /srv/vigo/license/*
    vigocli spanner invite list -o name`;
  const state = () =>
    three.map((name) => {
      const { rows, reloads } = statusOf(name);
      return [rows, reloads, site.shellOf(name)(traces), laptop(`stat -c '%n %y' ${keys}/*`)];
    });
  const before = state();
  expect(play()).toMatch(/(?:changed=0 .*){3}exit 0$/su);
  expect(state()).toEqual(before);

  const fourth = { "south.example.com": { vigo_patterns: "mail*.example.com", vigo_name: "fourth" } };
  const adding = { hosts: { ...fourth, ...example.hosts }, options: "--limit south.example.com" };
  expect(play({ hosts: fourth })).toMatch(/founded before.*exit 2$/su);
  laptop(`mv ${keys} /srv/offline`);
  expect(play(adding)).toMatch(/fetch the key that issued your other licenses.*exit 2$/su);
  laptop(`test ! -e ${keys}; cd /; runuser -u ada -- vigocli spanner keygen --out ${keys}`);
  expect(play(adding)).toMatch(/has not licensed the other hosts.*exit 2$/su);
  laptop(`rm -r ${keys}; cp -a /srv/offline ${keys}; rm ${keys}/recovery.key`);

  await site.switchOff("east");
  const greedy = { "south.example.com": { vigo_patterns: "*.example.com" }, ...example.hosts };
  expect(play({ hosts: greedy })).toMatch(/PATTERN_OVERLAP.*exit [24]$/su);
  expect(play(adding)).toMatch(/exit 0$/u);
  expect(patternsAt("south")).toEqual({ ...patterns, fourth: "mail*.example.com" });
  await site.switchOn("east");

  const secrets = laptop("cat /srv/offline/*.key").match(/[0-9a-f]{64}/gu) ?? [];
  expect(secrets).toHaveLength(2);
  const search = `grep -rlsF -e ${secrets.join(" -e ")}`;
  expect(laptop(`${search} -e vigo1- /srv/all.log || true`)).toBe("");
  for (const name of [...three, "south"])
    expect(site.shellOf(name)(`${search} /srv/vigo /etc/vigo /home/ada /var/log || true`)).toBe("");
  expect(laptop(`cat ${keys}/recovery.pub`).slice(-64)).toBe(south("vigocli spanner recovery show -o name"));

  west(`cd /srv/vigo/stacks; mkdir -p configcrates
    echo 'resources: [{file: /srv/greeting, content: hello}]' > configcrates/greeting.vgo
    echo '[{match: "*.example.com", crates: [greeting]}]' > envoys.vgo
    chown -R vigosrv: .; vigocli config publish --yes`);
  await expect.poll(() => statusOf("south").policy, { interval: 1_000 }).not.toBeNull();
  const machine = site.shellOf("mail1");
  machine(bootstrapLine(south, "mail1.example.com"));
  await expect.poll(() => machine("cat /srv/greeting || true"), { interval: 1_000 }).toBe("hello");
});

withEach("a run that is killed after any change can be repeated", async (ansible) => {
  const { site, laptop, play, statusOf, patternsAt } = await siteOf(ansible, ["east", "west"]);
  const east = { "east.example.com": { vigo_patterns: "web*.example.com" } };
  const westWith = (vigo_patterns: string[]) => ({ "west.example.com": { vigo_patterns } });
  const interrupt = (hosts: Hosts, ...tasks: string[]): void => {
    for (const stopAt of tasks) expect(play({ hosts, stopAt }), stopAt).toMatch(/exit 137$/u);
  };
  const hosts = { ...east, ...westWith([]) };
  interrupt(hosts, "Upload the package", "Install the package", "Make the keys on this machine");
  const made = laptop(`cat ${keys}/*.key`);
  interrupt(hosts, "Install the license");
  expect(play({ hosts, options: "-e vigo_keys=~/other" })).toMatch(/has no authority\.key.*exit 2$/su);
  interrupt(hosts, "Write the settings", "Restart a new server as a bolt");
  expect(play({ hosts, options: "--limit west.example.com" })).toMatch(/is founded on east.*exit 2$/su);
  interrupt(hosts, "Found the spanner");
  const { genesis } = statusOf("east");

  // Only the founder knows of the spanner now.
  await site.switchOff("east");
  const reversed = { ...westWith([]), ...east };
  expect(play({ hosts: reversed })).toMatch(/A spanner may exist on east.*exit [24]$/su);
  await site.switchOn("east");
  interrupt(reversed, "Make an invite for that key alone");
  // West is admitted, but has nothing of its join on disk, as if the answer had been lost.
  site.shellOf("west")("systemctl stop vigosrv; cp -a /srv/vigo /srv/unadmitted");
  interrupt(reversed, "Join the spanner");
  site.shellOf("west")("systemctl stop vigosrv; rm -r /srv/vigo; mv /srv/unadmitted /srv/vigo");
  interrupt(reversed, "Join the spanner");
  expect(statusOf("west")).toMatchObject({ phase: "member", genesis });
  expect(laptop(`cat ${keys}/*.key`)).toBe(made);

  expect(play({ hosts: { ...east, ...westWith(["w*.example.com"]) } })).toMatch(/PATTERN_OVERLAP.*exit 2$/su);
  const changed = { ...east, ...westWith(["db*.example.com", "App*.example.com"]) };
  const options = "--limit west.example.com";
  expect(play({ hosts: changed, options: `${options} --check` })).toMatch(/changed=1 .*exit 0$/su);
  expect(site.shellOf("west")("cat /etc/vigo/server.yaml")).not.toContain("db*");
  expect(play({ hosts: changed, options, stopAt: "Write the settings" })).toMatch(/exit 137$/u);
  expect(play({ hosts: changed })).toMatch(/exit 0$/u);
  expect(patternsAt("west")).toEqual({ east: "web*.example.com", west: "app*.example.com,db*.example.com" });
  laptop(`rm -r ${keys}`);
  expect(play({ hosts: changed })).toMatch(/(?:changed=0 .*){2}exit 0$/su);
});

withEach("a server with machines grows into a spanner, and keeps all its names", async (ansible) => {
  const { site, play, statusOf } = await siteOf(ansible, ["east", "west", "mail1"]);
  const east = site.shellOf("east");
  execFileSync("sh", ["-c", 'cp "$0"/vigosrv_*.deb "$1"', release, site.diskOf("east").path("/srv")]);
  east(`dpkg -i /srv/vigosrv_*.deb; cd /srv/vigo/stacks; mkdir -p configcrates
    echo '[{match: "*", crates: [greeting]}]' > envoys.vgo
    for text in first second; do
      echo "resources: [{file: /srv/greeting, content: $text}]" > configcrates/greeting.vgo
      chown -R vigosrv: .; vigocli config publish --yes
    done
    vigocli envoys token create '*.example.com' --count 9 --ttl 30d --out /srv/token`);
  const machine = site.shellOf("mail1");
  const greeting = () => machine("cat /srv/greeting || true");
  machine(bootstrapLine(east, "mail1.example.com"));
  await expect.poll(greeting, { interval: 1_000 }).toBe("second");

  const west = { "west.example.com": { vigo_patterns: "db*.example.com" } };
  const narrow = { "east.example.com": { vigo_patterns: "web*.example.com" }, ...west };
  const unowned = /^ {8}"Warning: .*no bolt owns .*mail1\.example\.com.* Next: /mu;
  const checked = play({ hosts: narrow, options: "--check" });
  expect(checked).toMatch(unowned);
  expect(checked).toMatch(/exit 0$/u);
  expect(east("cat /etc/vigo/server.yaml; ls /srv/vigo/license || true")).not.toMatch(/example-prod|authority/u);
  const rest = { vigo_take_rest: true };
  expect(play({ hosts: { "east.example.com": rest, "west.example.com": rest } })).toMatch(/One host may.*exit 2$/su);

  const hosts = { "east.example.com": rest, ...west };
  const said = play({ hosts });
  expect(said).toMatch(/exit 0$/u);
  expect(said).not.toMatch(unowned);
  expect(said).not.toMatch(/DEPRECATION|reserved name/u);
  const renewals = [...said.matchAll(/^ {8}"Warning: .* Next: .*`(vigocli envoys token renew \w+)`/gmu)];
  expect(renewals).toHaveLength(1);
  expect(statusOf("west").bolts).toHaveLength(2);
  expect(play({ hosts })).toMatch(/(?:changed=0 .*){2}exit 0$/su);

  east(`${renewals[0]?.[1]} --out /srv/renewed`);
  for (const [name, bolt] of Object.entries({ mail2: "east", db1: "west" })) {
    const enroll = `vigo enroll --root /srv/${name} --hostname ${name}.example.com --token`;
    machine(`mkdir /srv/${name}; ${enroll} ${east("cat /srv/renewed")}`);
    expect(east(`vigocli envoys token uses "$(cat /srv/renewed)"`)).toMatch(new RegExp(`^${name}.* ${bolt}$`, "mu"));
  }
  east("vigocli config rollback 1 --yes");
  await expect.poll(greeting, { interval: 1_000 }).toBe("first");
});
