/** What a publish says of keys that sshd passes over, and of files that their readers do. */
import { expect, test } from "vitest";
import { readStacks } from "../../../../src/adapters/compiler/stacks.ts";
import { keyOf } from "../../../support/accounts-machine.ts";
import { faultyOptions, soundOptions, unknownOptions } from "../../../support/key-options.ts";

/** Refusals and warnings, each with its place. */
function review(resource: object, variables: object = {}): string[] {
  const result = readStacks(
    [
      { path: "envoys.vgo", text: JSON.stringify([{ match: "*", crates: ["a"], variables }]) },
      { path: "configcrates/a.vgo", text: JSON.stringify({ resources: [resource] }) },
    ],
    "stacks",
  );
  const [verdict, problems] = result.ok ? ["warned", result.warnings] : ["refused", result.problems];
  return problems.map(({ path }) => `${verdict} ${path.replace("resources[0].", "")}`);
}

const withKey = (line: string): object => ({ user: "al", authorized_keys: [keyOf("a"), line] });
const refused = ["refused authorized_keys[1]"];
const warned = ["warned authorized_keys[1]"];

function keyLine(type: string, ...lengths: readonly number[]): string {
  const fields = [Buffer.from(type), ...lengths.map((length) => Buffer.alloc(length, 0xff))];
  const framed = fields.flatMap((field) => [Buffer.from([0, 0, field.length >> 8, field.length & 0xff]), field]);
  return `${type} ${Buffer.concat(framed).toString("base64")}`;
}

test("options that sshd cannot read are refused at a publish, and unknown ones get a warning", () => {
  for (const [all, verdict] of [
    [soundOptions, []],
    [['cert-authority,principals="ops"', 'permitopen="{{ envoy.hostname }}:22"'], []],
    [faultyOptions, refused],
    [unknownOptions, warned],
  ] as const) {
    for (const options of all) expect(review(withKey(`${options} ${keyOf("b")}`)), options).toEqual(verdict);
  }
});

test("so are keys that no sshd takes, and those that it takes only when told to", () => {
  expect(review(withKey(keyLine("ssh-rsa", 3, 128)))).toEqual([]);
  expect(review(withKey(keyLine("ssh-rsa", 3, 96)))).toEqual(refused);
  expect(review(withKey(keyLine("ssh-ed25519", 31)))).toEqual(refused);
  expect(review(withKey(keyLine("ssh-ed25519-cert-v01@openssh.com", 32, 32)))).toEqual(refused);
  expect(review(withKey(keyLine("ssh-dss", 128, 20, 128, 128)))).toEqual(warned);
});

test("a key is reviewed with the values of its variables, and not for an absent user", () => {
  const line = `from="{{ net }}" ${keyOf("b")}`;
  expect(review(withKey(line), { net: "10.0.0.0/8" })).toEqual([]);
  expect(review(withKey(line), { net: "10.0.0.1/8" })).toEqual(refused);
  expect(review(withKey("{{ key }}"), { key: "to be filled in" })).toEqual(refused);
  expect(review({ ...withKey(`from=x ${keyOf("b")}`), ensure: "absent" })).toEqual([]);
});

test("keys in a file or line of their own are checked too", () => {
  const path = "/root/.ssh/authorized_keys";
  const line = `from=x ${keyOf("b")}`;
  expect(review({ file: path, content: `# ${line}\n${keyOf("a")}\n` })).toEqual([]);
  expect(review({ file: path, content: `${keyOf("a")}\n${line}\n` })).toEqual(["refused content"]);
  expect(review({ line, in: path })).toEqual(["refused line"]);
});

test("a file that its reader passes over is pointed out", () => {
  const file = (path: string, more: object = {}): string[] =>
    review({ file: path, content: "x", ...more }, path.includes("{{ v }}") ? { v: "a.b" } : {});
  const unread = ["sudoers.d/first.last", "sudoers.d/x~", "sudoers.d/{{ v }}", "sudoers.d/{{ envoy.hostname }}"];
  const elsewhere = ["cron.d/a.cron", "cron.daily/a.sh", "ssh/sshd_config.d/10-a", "systemd/system/a.service.d/b"];
  for (const path of [...unread, ...elsewhere]) expect(file(`/etc/${path}`), path).toEqual(["warned file"]);
  for (const path of [
    "sudoers.d/first-last",
    "sysctl.d/README",
    "sysctl.d/a.conf",
    "apt/apt.conf.d/99a",
    "other.d/a.b",
  ]) {
    expect(file(`/etc/${path}`), path).toEqual([]);
  }
  expect(review({ line: "x", in: "/etc/sudoers.d/a.b" })).toEqual(["warned in"]);
  expect(review({ file: "/etc/sudoers.d/a.b", ensure: "absent" })).toEqual([]);
  expect(file("/etc/sudoers.d/a", { owner: "al" })).toEqual(["refused owner"]);
  expect(file("/etc/cron.d/a", { mode: "0664" })).toEqual(["refused mode"]);
});
