/** Locks and ageing of passwords, for one user and for all of a sort, with the real tools on a copy of /etc. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { accountsMachine } from "../../../support/accounts-machine.ts";
import { a } from "../../../support/apply-catalog.ts";

const isRoot = process.geteuid?.() === 0;
const shadow = "grep ^vt- /etc/shadow | cut -d: -f1,2,4,5 | paste -sd' '";

test.skipIf(!isRoot)("only a password that works ages, and none is unlocked into an empty one", async () => {
  const machine = await accountsMachine();
  machine.sh("useradd -p hash vt-a; useradd -p '!hash' vt-b; useradd -p '!' vt-c; useradd -p '' vt-d");
  const days = { passwordLocked: false, passwordMinDays: 1, passwordMaxDays: 90 };
  const all = [
    ...["vt-a", "vt-b", "vt-c"].map((name) => a("user", { name, ...days })),
    a("user", { name: "vt-d", passwordLocked: true }),
    a("user", { name: "vt-e", home: machine.home, ...days }),
  ];
  expect(await machine.run(...all)).toEqual(["changed", "changed", "ok", "changed", "changed"]);
  expect(machine.sh(shadow)).toMatch(/^vt-a:hash:1:90 vt-b:hash:1:90 vt-c:!:0:99999 vt-d:!:0:99999 vt-e:[!*]:0:$/u);
  expect(await machine.run(...all)).toEqual(all.map(() => "ok"));
});

test.skipIf(!isRoot)("all users of a sort get a rule, but root, the exceptions and what a `user` says", async () => {
  const machine = await accountsMachine();
  machine.sh(`for name in a b c; do useradd -r -s /bin/sh -p hash vt-$name; done
    for name in d e; do useradd -s /bin/sh -p hash vt-$name; done; usermod -p hash root`);
  const root = machine.sh("grep -h ^root: /etc/passwd /etc/shadow");
  const all = [
    a("users", { name: "system", except: ["vt-b"], shell: "/bin/false", passwordLocked: true }),
    a("users", { name: "regular", passwordMaxDays: 60 }),
    a("user", { name: "vt-c", shell: "/bin/sh" }),
    a("user", { name: "vt-e", passwordMaxDays: 99_999 }),
  ];
  expect(await machine.run(...all)).toEqual(["changed", "changed", "ok", "ok"]);
  expect(machine.sh(shadow)).toBe("vt-a:!hash:: vt-b:hash:: vt-c:!hash:: vt-d:hash:0:60 vt-e:hash:0:99999");
  expect(machine.sh("grep ^vt- /etc/passwd | cut -d/ -f5 | paste -sd' '")).toBe("false sh sh sh sh");
  expect(machine.sh("grep -h ^root: /etc/passwd /etc/shadow")).toBe(root);
  expect(await machine.run(...all)).toEqual(all.map(() => "ok"));
});

test.skipIf(!isRoot)("a password stops ageing when it is locked, unless it has expired", async () => {
  const machine = await accountsMachine();
  machine.sh("for name in a b; do useradd -p hash -K PASS_MAX_DAYS=90 vt-$name; done; chage -d 100 vt-b");
  await machine.run(...["vt-a", "vt-b"].map((name) => a("user", { name, passwordLocked: true })));
  expect(machine.sh(shadow)).toBe("vt-a:!hash:0: vt-b:!hash:0:90");
});

test.skipIf(!isRoot)("a run says whose password expires at once", async () => {
  const machine = await accountsMachine();
  machine.sh("useradd -p hash vt-a; useradd -p hash vt-b; chage -d 100 vt-a");
  const [told] = await machine.details(a("users", { name: "regular", passwordMaxDays: 90 }));
  expect(told?.detail).toMatch(/vt-a: [^:]*has expired[^:]*vt-b: password_max_days 99999 -> 90$/u);
});

test.skipIf(!isRoot)("a user that /etc/passwd itself locks keeps no other from its rule", async () => {
  const machine = await accountsMachine();
  machine.sh("useradd -p hash vt-a; echo 'vt-b:*:50000:1::/:/bin/sh' >> /etc/passwd");
  expect(await machine.run(a("users", { name: "regular", passwordMaxDays: 90 }))).toEqual(["changed"]);
});

test.skipIf(!isRoot)("the account files are not read anew for each of many users", async () => {
  const machine = await accountsMachine();
  machine.sh(`seq 20000 21999 | sed 's|.*|vt&:x:&:1::/:/bin/sh|' >> /etc/passwd
    seq 20000 21999 | sed 's|.*|vt&:*:::::::|' >> /etc/shadow`);
  const bytesRead = (): number => Number(/rchar: (\d+)/u.exec(readFileSync(`/proc/${machine.pid}/io`, "utf8"))?.[1]);
  const before = bytesRead();
  await machine.apply([a("users", { name: "regular", passwordMaxDays: 90 })], true);
  expect(bytesRead() - before).toBeLessThan(5_000_000);
});
