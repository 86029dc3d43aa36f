/** Publishing from real git checkouts to a bolt of the harness: commits, `--queue`, and what a wait sits out. */
import { execFileSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { required } from "../../../../src/core/kernel/assert.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";
import { loginPath, storeLogin } from "../../../../src/programs/cli/access/logins.ts";
import { readOwnStacks } from "../../../../src/programs/cli/authors/live.ts";
import { Checkout, checkoutOf } from "../../../../src/programs/cli/git/checkout.ts";
import type { CliHost } from "../../../../src/programs/cli/host.ts";
import { hostOf } from "../../../support/harness-agents.ts";
import { HarnessApi } from "../../../support/harness-api.ts";
import { gitEnvironment, PolicyRepository } from "../../../support/policy-repository.ts";
import { RolloutHarness, type HarnessMachine } from "../../../support/rollout-harness.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const crate = (name: string, text: string) => ({
  [`configcrates/${name}.vgo`]: `resources: [{file: /${name}, content: ${text}}]\n`,
});
const plan = (bake: string) => ({ "rollout.vgo": `waves: [{canaries: 1, bake: ${bake}}, rest]\n` });
const first = {
  "envoys.vgo": '- {match: "*", crates: [web, db]}',
  ...crate("web", "w1"),
  ...crate("db", "d1"),
  ...plan("2m"),
};
const gitHost = { environment: gitEnvironment, pause: async () => true };

/** What happens during a command, by the number of the pause. Each pause is a check-in interval of ten seconds. */
type Events = Readonly<Record<number, () => unknown>>;

class Site {
  readonly fleet = new RolloutHarness({ east: ["a", "b", "c"] });
  readonly api = new HarnessApi(this.fleet.harness, this.fleet.bolt("east"));
  readonly main = PolicyRepository.with(first);

  /** The first commit is on the machines as version 2. */
  static async running(): Promise<Site> {
    const site = new Site();
    site.api.remotePublish = true;
    expect(await site.publish(site.main, "--queue --now")).toMatch(/^0 /u);
    return site;
  }

  /** Exit code, stdout and stderr as one text. */
  async cli(line: string, events: Events = {}, host: Partial<CliHost> = {}): Promise<string> {
    let pauses = 0;
    const pause = async (): Promise<boolean> => {
      await events[pauses]?.();
      this.fleet.pass(1);
      return ++pauses < 200;
    };
    const nowMs = (): number => this.fleet.harness.wallMs;
    const { code, out, err } = await this.api.cli(line, "owner", { ...gitHost, pause, nowMs, ...host });
    return `${code} ${out}${err}`;
  }

  publish({ stacks }: PolicyRepository, options = "--queue", events: Events = {}): Promise<string> {
    return this.cli(`config publish --yes --stacks ${stacks} ${options}`, events);
  }

  async versions() {
    return (await this.api.ask("config-history")).versions.slice(2);
  }

  canary(): HarnessMachine {
    const [canary] = this.fleet.status("east").canaries;
    return required(
      this.fleet.machines.find(({ name }) => hostOf(name) === canary?.hostname),
      "no canary",
    );
  }

  /** The number of machines that have the policy of the main branch. */
  upToDate(): number {
    const wanted = this.#fingerprint();
    return this.fleet.machines.filter(({ fingerprint }) => fingerprint === wanted).length;
  }

  /** The present policy of the main branch does this to machines. */
  harms(how: "fails" | "dies"): void {
    const bad = this.#fingerprint();
    for (const one of this.fleet.machines) one.does = () => (one.fingerprint === bad ? how : "well");
  }

  #fingerprint(): string {
    return new LivePolicy(readOwnStacks(this.main.stacks).policy, 0, "").fingerprintFor(hostOf("a"));
  }
}

test("a version has its commit beside its message, unless the folder differs from it or the message fills the room", async () => {
  const site = await Site.running();
  const commit = site.main.commit(crate("web", "w2")).head();
  await site.publish(site.main, "--message two");
  for (const line of ["config history", "config status", "config diff 3", "rollout status"])
    expect(await site.cli(line)).toContain(commit.slice(0, 10));
  expect((await site.api.ask("rollout-status")).rollout).toMatchObject({ comment: "two", commit });
  site.main.write(crate("web", "w3"));
  expect(await site.publish(site.main)).toMatch(/^2 COMMIT_NEEDED.*web\.vgo/u);
  expect(await site.publish(site.main, "--message dirty")).toMatch(/^0 .*No git commit is recorded/su);
  const long = "ä".repeat(100);
  await site.publish(site.main.commit(crate("web", "w4")), `--message ${long}`);
  await site.publish(site.main, `--queue --message ${long}`);
  expect((await site.versions()).map((one) => [one.comment, one.commit])).toEqual([
    ["two", commit],
    ["dirty", undefined],
    [long, undefined],
    [`${"ä".repeat(71)}...`, site.main.head()],
  ]);
});

test("a folder is its commit only if git vouches for its policy, apart from secrets", () => {
  const main = PolicyRepository.with({ ...first, ".gitignore": "*.key\nlocal.vgo\n" });
  const verdict = (folder: string, more = {}): string => {
    const found = checkoutOf({ ...gitHost, environment: { ...gitEnvironment, ...more } }, folder);
    return found instanceof Checkout ? found.commit : found.why;
  };
  main.write({ "secrets/db.vgo": "", "files/tls.key": "", "notes.txt": "", "../elsewhere.vgo": "" });
  expect(verdict(main.stacks, { GIT_DIR: "." })).toBe(main.head());
  expect(verdict(main.stacks, { PATH: "/nonexistent" })).toBe("git is not installed");
  expect(verdict(main.stacks, { GIT_TEST_ASSUME_DIFFERENT_OWNER: "1" })).toContain("another user");
  expect(verdict(tempFolder())).toContain("not a git repository");
  expect(verdict(main.top)).toContain("tracks none");
  for (const path of ["configcrates/new.vgo", "variables/local.vgo", "files/motd"]) {
    main.write({ [path]: "" });
    expect(verdict(main.stacks)).toContain(path);
    main.git("clean", "-fdx");
  }
  main.git("update-index", "--assume-unchanged", "stacks/envoys.vgo");
  expect(verdict(main.stacks)).toContain("not to check envoys.vgo");
});

test("a name of a commit that is not one does not reach git", async () => {
  const main = PolicyRepository.with(first);
  const checkout = new Checkout(gitHost, main.stacks, main.head());
  await expect(checkout.contains("HEAD", checkout.commit)).rejects.toThrow("ANSWER_INVALID");
  expect(() => checkout.patch("--output=written", checkout.commit)).toThrow("ANSWER_INVALID");
  expect(existsSync(join(main.stacks, "written"))).toBe(false);
});

test("PO-120 a job follows a successor that its clone lacks, and undoes nothing when it is run again", async () => {
  const site = await Site.running();
  const job = site.main.commit(crate("web", "w2")).clone();
  const next = () => site.publish(site.main.commit(crate("db", "d2")), "--queue --timeout 1s");
  expect(await site.publish(job, "--queue", { 1: next })).toMatch(/^0 .*Version 4 contains this.*4 has finished/su);
  expect(await site.publish(job, "--queue --dry-run")).toMatch(/^0 .*would publish nothing/su);
  expect(await site.publish(job, "--queue --force -o json")).toMatch(/^0 \{\s+"version": 4,.*"isNew": false/su);
  expect(await site.publish(site.main)).toMatch(/^0 .*already live/su);
  expect({ versions: (await site.versions()).length, upToDate: site.upToDate() }).toEqual({ versions: 2, upToDate: 3 });
});

test("after the first minute a job waits its turn, and --now names what rides along", async () => {
  const site = await Site.running();
  await site.publish(site.main.commit(crate("web", "w2")), "--message slow");
  site.fleet.pass(7);
  site.main.commit(crate("db", "d2"), "waiting").commit(crate("db", "d3"));
  expect(await site.publish(site.main, "--queue --now --dry-run")).toMatch(
    /rides along: +version 3 "slow" \(commit \w+\), by ann.*rides along: commit \w+ "waiting", by Dana/su,
  );
  expect(await site.publish(site.main, "--queue --timeout 1s")).toMatch(/^5 .*the commit is not published/su);
  expect(await site.publish(site.main)).toMatch(/^0 .*Waiting for version 3/su);
  expect(site.fleet.status("east")).toMatchObject({ version: 4, base: 3, state: "finished" });
});

test("PO-120 a revert to the live bytes keeps the reverted commit out, also if it comes between look and publish", async () => {
  const site = await Site.running();
  const late = site.main.commit(crate("web", "bad")).clone();
  const confirm = async () => (await site.publish(site.main.revert("HEAD"))).startsWith("0 ");
  const said = await site.cli(`config publish --queue --stacks ${late.stacks}`, {}, { canConfirm: true, confirm });
  expect(said).toMatch(/^0 .*Version 3 contains commit \w+, so nothing was published/su);
  expect(await site.versions()).toMatchObject([{ commit: site.main.head() }]);
});

test("PO-120 a commit that diverges, or cannot be compared, needs an override", async () => {
  const site = await Site.running();
  const branch = site.main.clone().commit(crate("db", "other"));
  const alone = site.main.clone();
  alone.git("remote", "set-url", "origin", "/nonexistent");
  await site.publish(site.main.commit(crate("web", "w2")));
  expect(await site.publish(branch)).toMatch(/^6 COMMIT_DIVERGED/u);
  expect(await site.publish(alone)).toMatch(/^6 COMMIT_UNKNOWN.*cannot be fetched/su);
  site.main.commit(crate("web", "w3"));
  const shallow = site.main.clone("--depth=1");
  shallow.git("remote", "remove", "origin");
  expect(await site.publish(shallow, "--queue --despite COMMIT_DIVERGED")).toMatch(/^6 COMMIT_UNKNOWN.*is shallow/su);
  const forced = () => site.publish(branch, "--queue --despite COMMIT_DIVERGED --timeout 1s");
  expect(await site.publish(site.main.clone("--depth=1"), "--queue", { 0: forced })).toMatch(
    /^6 .*Version 4 is published/su,
  );
  expect((await site.versions()).at(-1)).toMatchObject({ version: 5, commit: branch.head() });
  expect(await site.publish(alone, "--queue --force --now")).toMatch(/^0 /u);
});

test("PO-120 a plain publish from a checkout that lacks the live commit is refused, clean or not", async () => {
  const site = await Site.running();
  const old = site.main.clone().commit(crate("db", "other"));
  old.git("remote", "remove", "origin");
  await site.publish(site.main.commit(crate("web", "w2")), "--now");
  expect(await site.publish(old, "")).toMatch(/^6 COMMIT_DIVERGED.*git pull/su);
  expect(await site.cli(`config propose --yes --stacks ${old.stacks}`)).toMatch(/^6 COMMIT_DIVERGED/u);
  expect(await site.publish(old, "--dry-run")).toMatch(/^0 .*would be refused with COMMIT_DIVERGED/su);
  old.write(crate("db", "dirty"));
  expect(await site.publish(old, "--now")).toMatch(/^6 COMMIT_DIVERGED/u);
  const shallow = site.main.commit(crate("web", "w3")).clone("--depth=1");
  expect(await site.publish(shallow, "--now")).toMatch(/^0 /u);
  expect(await site.publish(old, "--despite commit_diverged")).toMatch(/^0 /u);
  expect(await site.cli("audit log -o json")).toContain("COMMIT_DIVERGED");
  expect(await site.publish(old, "--despite ROLLOUT_UNDECIDED")).toMatch(/^2 .*Allowed choices/su);
  await site.cli("rollout halt");
  old.write(crate("web", "unrelated"));
  expect(await site.publish(old, "--despite COMMIT_DIVERGED")).toMatch(/^6 .*ROLLOUT_UNDECIDED/su);
});

test("PO-125 neither a job nor a checkout with edits undoes a fix that was published before its commit", async () => {
  const site = await Site.running();
  const fixer = site.main.clone();
  fixer.write(crate("web", "fix"));
  await site.publish(fixer, "--now");
  const refused = /^6 .*CHANGE_UNDONE.*version 3/su;
  expect(await site.publish(site.main)).toMatch(refused);
  site.main.write(crate("db", "d2"));
  expect(await site.publish(site.main, "--now")).toMatch(refused);
  expect(await site.publish(site.main, "--dry-run")).toMatch(/^0 .*with CHANGE_UNDONE.*back: crate web: file \/web/su);
  expect(await site.publish(site.main.commit({}), "--queue --despite CHANGE_UNDONE")).toMatch(/^0 /u);
});

test("PO-120 a plain publish undoes no commit that comes after it has looked", async () => {
  const site = await Site.running();
  const late = site.main.clone().commit(crate("db", "d2"));
  const confirm = async () => (await site.publish(site.main.commit({}), "--queue")).startsWith("0 ");
  const said = await site.cli(`config publish --stacks ${late.stacks}`, {}, { canConfirm: true, confirm });
  expect(said).toMatch(/^6 .*VERSION_OVERTAKEN/su);
});

test.each([
  ["file /web", 1],
  ["command reload", 1],
  ["command after", 1],
  ["health it works", 1],
  ["file /db", 0],
  ["command apart", 0],
])("PO-123 a wait without waves, in which %s begins to fail, exits with %i", async (id, code) => {
  const site = await Site.running();
  const web = (content: string) => ({
    "configcrates/web.vgo": `resources:
      - {file: /web, content: ${content}, notify: [command reload]}
      - {command: reload, run: "true", refresh_only: true}
      - {command: after, run: "true", depends_on: [command reload]}
      - {command: apart, run: "true"}
      - {health: it works, run: "true"}\n`,
  });
  expect(await site.publish(site.main.commit(web("w2")), "--now --wait")).toMatch(/^0 /u);
  // Most machines have the base, and are to be compared with that.
  await site.publish(site.main.commit(web("w3")), "");
  site.fleet.machine("a").broken = id;
  const said = await site.publish(site.main, "--now --wait");
  expect(said).toMatch(code === 0 ? /^0 .*Failing: a\./su : /^1 .*a\.example\.com: .*VERSION_FAILING.* 1 machine/su);
  expect(await site.publish(site.main.commit(web("w4")), "--now --wait")).toMatch(/^0 /u);
});

test.each([
  ["has run it for an hour", 0],
  ["gets it after an hour", 1],
])("PO-123 a wait for a version, after a machine that %s has begun to fail, exits with %i", async (_, code) => {
  const site = await Site.running();
  const machine = site.fleet.machine("a");
  await site.publish(site.main.commit(crate("web", "w2")), "--now --wait");
  machine.clockMs = site.fleet.harness.wallMs;
  await site.publish(site.main.commit(crate("web", "w3")), "--now --wait");
  machine.isOn = code === 0;
  await site.publish(site.main.commit(crate("web", "w4")), "--now --wait");
  Object.assign(machine, { isOn: true, broken: "file /web", clockMs: site.fleet.harness.wallMs + 3_600_000 });
  site.fleet.pass(2);
  expect(await site.publish(site.main, "--now --wait")).toMatch(code === 0 ? /^0 .*Failing: a\./su : /^1 .*_FAILING/su);
});

test("PO-123 a version is not blamed for the health of a machine whose catalog it has left as it was", async () => {
  const site = await Site.running();
  await site.publish(
    site.main.commit({ "envoys.vgo": `- {match: "b*", crates: [db]}\n${first["envoys.vgo"]}` }),
    "--now",
  );
  site.fleet.add("d", "east").broken = "health it works";
  site.fleet.pass(3);
  expect(await site.publish(site.main, "--now --wait")).toMatch(/^0 .*Failing: d\./su);
});

test("a commit that changes no policy ends no halt, and waits for the hurt machine to reboot", async () => {
  const site = await Site.running();
  site.main.commit(crate("db", "bad"));
  site.harms("fails");
  expect(await site.publish(site.main)).toMatch(/^7 .*it is down/su);
  site.canary().isOn = false;
  site.fleet.pass(5);
  const back = { 5: () => (site.canary().isOn = true) };
  expect(await site.publish(site.main.commit({}), "--queue", back)).toMatch(/^7 .*tried again.*4 is halted/su);
  await site.cli("rollout halt");
  expect(await site.publish(site.main.commit({}))).toMatch(/^6 .*ROLLOUT_UNDECIDED/su);
  expect(site.upToDate()).toBe(1);
});

test.each(["db", "web"])(
  "PO-121 an abort names all that it withdraws, and only a revert (in %s) brings the rest back",
  async (name) => {
    const site = await Site.running();
    const good = site.main.commit(crate("web", "w2")).clone();
    await site.publish(good, "--message leaver");
    const bad = site.main.commit(crate(name, "bad")).head();
    await site.publish(site.main, "--message tune");
    const both = /withdraws: +version 3 "leaver" \(commit \w+\), by ann.*withdraws: +version 4 "tune"/su;
    expect(await site.cli("rollout abort --dry-run")).toMatch(both);
    const declined = await site.cli("rollout abort", {}, { canConfirm: true });
    expect(declined[0]).toBe("2");
    expect(declined).toEqual(expect.stringMatching(both));
    expect(await site.cli("rollout abort -o json")).toMatch(/^0 .*"withdraws".*"leaver".*"by": "ann".*"tune"/su);
    expect(await site.publish(good)).toMatch(/^7 ROLLOUT_ENDED.*withdrawn/u);
    expect(await site.publish(site.main.commit(plan("3m")))).toMatch(/^6 .*from version 3.*STACKS_BEHIND/su);
    expect(await site.publish(site.main.revert(bad).revert("HEAD"))).toMatch(/^6 .*STACKS_BEHIND/su);
    expect(await site.publish(site.main.revert(bad), "--queue --now")).toMatch(/^6 .*STACKS_BEHIND/su);
    expect(await site.publish(site.main)).toMatch(
      new RegExp(`^0 .*${bad.slice(0, 10)} "a change" is reverted.*version 3 "leaver", version 4 "tune"`, "su"),
    );
    expect(site.upToDate()).toBe(3);
  },
);

test("PO-121 a revert brings back no change that had passed its waves before it was rolled back", async () => {
  const site = await Site.running();
  const good = site.main.commit(crate("web", "w2")).head();
  await site.publish(site.main.commit(crate("db", "slow")));
  await site.cli("config rollback 2 --yes");
  expect(await site.publish(site.main.revert(good))).toMatch(/^6 .*crate db.*STACKS_BEHIND/su);
  expect(await site.publish(site.main, "--queue --force")).toMatch(/^0 /u);
});

test("a mistyped folder is not blamed on git", () => {
  expect(checkoutOf(gitHost, join(tempFolder(), "stack"))).toMatchObject({ next: "check the path given to --stacks" });
});

test.each(["--wait", "--queue"])(
  "%s sits out the reboot of a canary and its long bake, but not a power-off",
  async (how) => {
    const site = await Site.running();
    site.main.commit({ ...crate("web", "w2"), ...plan("12m") });
    const reboot = { 2: () => (site.canary().isOn = false), 20: () => (site.canary().isOn = true) };
    expect(await site.publish(site.main, how, reboot)).toMatch(/^0 .*up to 5m.*silence is over.*3 has finished/su);
    site.main.commit(crate("web", "off"));
    site.harms("dies");
    const tooLate = { 40: () => expect.unreachable("it still waits") };
    expect(await site.publish(site.main, how, tooLate)).toMatch(/^7 .*fell silent.*ROLLOUT_HALTED/su);
    expect(await site.cli("rollout status --wait --timeout 20s")).toMatch(/^7 /u);
    expect(site.upToDate()).toBe(1);
  },
);

test.each(["--wait", "--queue"])("%s replaces a canary that stays off, once, and not one that reboots", async (how) => {
  const site = await Site.running();
  const off = () => (site.canary().isOn = false);
  const reboot = { 0: off, 20: () => (site.canary().isOn = true) };
  expect(await site.publish(site.main.commit(crate("web", "w2")), how, reboot)).toMatch(/^0 .*3 has finished/su);
  const replaced = await site.publish(site.main.commit(crate("web", "w3")), `${how} --message m`, { 0: off });
  expect(replaced).toMatch(/^0 .*went off before it got version 4.*5 has finished.*without 1 machine/su);
  expect((await site.versions()).at(-1)).toMatchObject({ comment: "m", commit: site.main.head() });
  for (const one of site.fleet.machines) one.isOn = true;
  site.fleet.pass(2);
  const always = Array.from({ length: 100 }, () => off);
  expect(await site.publish(site.main.commit(crate("web", "w4")), `${how} --timeout 15m`, always)).toMatch(/^5 /u);
  expect(site.fleet.status("east").version).toBe(7);
});

test("--wait also replaces a canary that is removed while it is off", async () => {
  const site = await Site.running();
  const remove = () => {
    const { bolt, name } = site.canary();
    const answer = bolt.execute({ type: "take-out", envoy: hostOf(name), kind: "remove", dryRun: false });
    expect(answer.type).toBe("taken-out");
  };
  const retired = { 0: () => (site.canary().isOn = false), 10: remove };
  const said = await site.publish(site.main.commit(crate("web", "w2")), "--wait --timeout 15m", retired);
  expect(said).toMatch(/^0 .*with other canaries/su);
});

test("status --wait follows the same policy to its new canaries", async () => {
  const site = await Site.running();
  await site.publish(site.main.commit(crate("web", "w2")), "");
  site.canary().isOn = false;
  expect(await site.cli("rollout status --wait", { 8: () => site.publish(site.main, "") })).toMatch(/^0 version 4/u);
});

test("an author's job signs each commit, also to replace a canary, and a signed abort names what it withdraws", async () => {
  const site = await Site.running();
  const key = join(tempFolder(), "key");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
  expect(await site.cli(`authors init --key ${key} --stacks ${site.main.stacks} --yes`)).toMatch(/^0 /u);
  const signed = `--queue --key ${key}`;
  const old = site.main.commit(crate("web", "w2")).clone();
  expect(await site.publish(old, signed, { 0: () => (site.canary().isOn = false) })).toMatch(/^0 .*other canaries/su);
  expect(await site.publish(site.main.commit({}), signed)).toMatch(/^0 .*signed by/su);
  expect(await site.publish(old, signed)).toMatch(/^0 .*nothing was published/su);
  await site.publish(site.main.commit(crate("db", "d2")), `--key ${key}`);
  const aborted = await site.cli(`rollout abort --yes --key ${key}`);
  expect(aborted.match(/withdraws:.*/gu)).toEqual([expect.stringContaining(site.main.head().slice(0, 10))]);
});

test("the commands of authors send the overrides that they need", async () => {
  const site = await Site.running();
  const key = join(tempFolder(), "key");
  const other = join(tempFolder(), "other");
  for (const file of [key, other]) execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", file]);
  rmSync(join(site.main.stacks, "rollout.vgo"));
  const { stacks } = site.main.commit({});
  const host = { environment: { ...gitEnvironment, XDG_CONFIG_HOME: tempFolder() } };
  const login = { server: "https://bolt.test:8443", trust: { pin: "ab".repeat(32) }, token: "secret" };
  storeLogin(loginPath({ ...host, homeFolder: "" }, login.server), login);
  const sent = async ({ api }: Site, line: string): Promise<unknown> => {
    const { err, code, asked } = await api.cli(`${line} --key ${key} --yes`, "owner", { ...gitHost, ...host });
    return code === 0 ? asked.findLast(({ verb }) => verb === "config-release")?.input : err;
  };
  await site.publish(site.main, "");
  await sent(site, `authors init --stacks ${stacks}`);
  const added = await sent(site, `authors add bob ${other}.pub --force --despite MACHINES_AHEAD`);
  expect(added).toMatchObject({ pastHalt: true, despite: ["MACHINES_AHEAD"] });
  const restored = await sent(new Site(), `authors restore --stacks ${stacks}`);
  expect(restored).toMatchObject({ staging: "now", despite: ["BOLT_CUT_OFF"] });
});
