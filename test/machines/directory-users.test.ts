/** Users and groups of a directory service, which a `getent` of the test's own stands for. */
import { writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { agentUnit } from "../../src/programs/admin-api/bootstrap/agent-unit.ts";
import { accountsMachine, keyOf, type AccountsMachine } from "../support/accounts-machine.ts";
import { a } from "../support/apply-catalog.ts";
import { canMount } from "../support/temp-folder.ts";

/** It ignores case, and is down while the file `down` exists. No library serves the source, so that is unavailable. */
async function withDirectory(): Promise<AccountsMachine> {
  const machine = await accountsMachine();
  const { folder, sh } = machine;
  writeFileSync(`${folder}/passwd`, `vt-erik:*:20002:20000::${folder}/erik:/bin/sh\n`);
  writeFileSync(`${folder}/group`, "domain users:*:20000:\nvt-devs:*:20010:vt-listed\n");
  const getent = `#!/bin/sh
    [ -e ${folder}/down ] && exec /usr/bin/getent "$@"
    [ "$1" = -s ] && exit 2
    /usr/bin/getent "$@" || grep -iE "^($2|[^:]*:[^:]*:$2):" ${folder}/$1 || exit 2`;
  writeFileSync(`${folder}/getent`, getent, { mode: 0o755 });
  sh("cp getent /usr/local/sbin; printf 'passwd: files ldap\\ngroup: files ldap\\n' > /etc/nsswitch.conf");
  sh("rm -f /etc/nslcd.conf /etc/libnss-ldap.conf /etc/ldap.conf");
  return machine;
}

const erik = a("user", { name: "vt-erik" });
const devs = a("group", { name: "vt-devs" });
const down = "failed NAME_SERVICE";

test.skipIf(!canMount)("a name that the directory had gets no local twin while it is down", async () => {
  const { folder, run, sh } = await withDirectory();
  const owned = a("file", { path: `${folder}/owned`, owner: "vt-erik" });
  sh("useradd -g users vt-local; sed -i '/^vt-local:/s/:100:/:20010:/' /etc/passwd");
  const local = a("user", { name: "vt-local" });
  expect(await run(erik, devs, owned, local)).toEqual(["ok", "ok", "changed", "ok"]);
  const tables = sh("touch down; cat /etc/passwd /etc/group");
  expect(await run(erik, devs, owned, local)).toEqual([down, down, down, "ok"]);
  const others = [a("user", { name: "VT-Erik", system: true }), a("user", { name: "vt-devs" })];
  expect(await run(...others)).toEqual([down, down]);
  expect(sh("cat /etc/passwd /etc/group")).toEqual(tables);

  sh("sed -i 's/ ldap//' /etc/nsswitch.conf");
  expect(await run(devs)).toEqual(["changed"]);
});

test.skipIf(!canMount)("without a memory, a directory that is set up has to answer first", async () => {
  const { home, run, sh } = await withDirectory();
  sh("touch down");
  expect(await run(a("group"))).toEqual(["changed"]);
  sh("echo uri ldap://127.0.0.1/ > /etc/nslcd.conf");
  expect(await run(erik, devs, a("user", { name: "vt-app", system: true }))).toEqual([down, down, "changed"]);
  sh("rm down");
  expect(await run(erik, devs, a("user", { home }))).toEqual(["ok", "ok", "changed"]);
  expect(agentUnit("vigo")).toMatch(/^After=.* nss-user-lookup\.target/mu);
});

test.skipIf(!canMount)("a name is found as the directory finds it, with a blank or in another case", async () => {
  const { folder, run, sh } = await withDirectory();
  const owned = a("file", { path: `${folder}/owned`, owner: "VT-Erik", group: "domain users" });
  expect(await run(owned)).toEqual(["changed"]);
  expect(sh("stat -c %u:%g owned")).toBe("20002:20000");
  for (const owner of ["4294967296", "+0", " 0"])
    expect(await run({ ...owned, owner })).toEqual(["failed USER_UNKNOWN"]);
});

test.skipIf(!canMount)("what only the directory can change fails, and keeps no key from going", async () => {
  const { home, run, sh } = await withDirectory();
  const conflict = ["failed ACCOUNT_CONFLICT"];
  const alice = a("user", { home, groups: ["vt-devs"], authorizedKeys: [] });
  expect(await run(alice)).toEqual(conflict);
  await run(a("user", { home, authorizedKeys: [keyOf("a")] }));
  expect(await run(alice)).toEqual(["changed"]);
  expect(await run(alice)).toEqual(conflict);
  expect(sh("cat alice/.ssh/*")).toBe("");
  sh("useradd vt-listed; sed -i 's/^adm:.*:/&vt-erik,/' /etc/group; sed -i '/^adm:/s/,$//' /etc/group");
  expect(await run({ ...alice, name: "vt-listed", home: "/" })).toEqual(["changed"]);
  expect(await run(a("user", { name: "VT-Erik", groups: ["adm", "domain users"] }))).toEqual(["ok"]);
  expect(await run({ ...erik, shell: "/bin/bash" })).toEqual(conflict);
  expect(await run({ ...devs, ensure: "absent" })).toEqual(conflict);
  expect(await run({ ...erik, ensure: "absent" })).toEqual(conflict);
  expect(sh("grep -c vt-erik /etc/group || true")).toBe("0");
});
