/** Tests the locking and expiry of passwords by `user` and `users`, with the real tools on a copy of /etc. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { accountsMachine, type AccountsMachine } from "../../../support/accounts-machine.ts";
import { a } from "../../../support/apply-catalog.ts";

const isRoot = process.geteuid?.() === 0;

/** The password and its minimum and maximum age in days, as /etc/shadow has them, for each user of these tests. */
function passwordsOn(machine: AccountsMachine): Record<string, Record<string, string | undefined>> {
  const lines = machine.sh("grep ^vt- /etc/shadow").split("\n");
  return Object.fromEntries(
    lines.map((line) => {
      const [name = "", password, , minDays, maxDays] = line.split(":");
      return [name, { password, minDays, maxDays }];
    }),
  );
}

test.skipIf(!isRoot)("expiry applies only to usable passwords, and unlocking never leaves an empty one", async () => {
  const machine = await accountsMachine();
  machine.sh(`useradd -p hash vt-usable; useradd -p '!hash' vt-locked
    useradd -p '!' vt-locked-empty; useradd -p '' vt-empty`);
  const unlocked = { passwordLocked: false, passwordMinDays: 1, passwordMaxDays: 90 };
  const all = [
    ...["vt-usable", "vt-locked", "vt-locked-empty"].map((name) => a("user", { name, ...unlocked })),
    a("user", { name: "vt-empty", passwordLocked: true }),
    a("user", { name: "vt-new", home: machine.home, ...unlocked }),
  ];
  expect(await machine.run(...all)).toEqual(["changed", "changed", "ok", "changed", "changed"]);
  expect(passwordsOn(machine)).toEqual({
    "vt-usable": { password: "hash", minDays: "1", maxDays: "90" },
    "vt-locked": { password: "hash", minDays: "1", maxDays: "90" },
    "vt-locked-empty": { password: "!", minDays: "0", maxDays: "99999" },
    "vt-empty": { password: "!", minDays: "0", maxDays: "99999" },
    "vt-new": { password: expect.stringMatching(/^[!*]$/u) as string, minDays: "0", maxDays: "" },
  });
  expect(await machine.run(...all)).toEqual(all.map(() => "ok"));
});

test.skipIf(!isRoot)("a `users` rule spares root, its exceptions, and the fields that a `user` sets", async () => {
  const machine = await accountsMachine();
  machine.sh(`for name in system excepted own-shell; do useradd -r -s /bin/sh -p hash vt-$name; done
    for name in regular own-age; do useradd -s /bin/sh -p hash vt-$name; done; usermod -p hash root`);
  const root = machine.sh("grep -h ^root: /etc/passwd /etc/shadow");
  const all = [
    a("users", { name: "system", except: ["vt-excepted"], shell: "/bin/false", passwordLocked: true }),
    a("users", { name: "regular", passwordMaxDays: 60 }),
    a("user", { name: "vt-own-shell", shell: "/bin/sh" }),
    a("user", { name: "vt-own-age", passwordMaxDays: 99_999 }),
  ];
  expect(await machine.run(...all)).toEqual(["changed", "changed", "ok", "ok"]);
  expect(passwordsOn(machine)).toEqual({
    "vt-system": { password: "!hash", minDays: "", maxDays: "" },
    "vt-excepted": { password: "hash", minDays: "", maxDays: "" },
    "vt-own-shell": { password: "!hash", minDays: "", maxDays: "" },
    "vt-regular": { password: "hash", minDays: "0", maxDays: "60" },
    "vt-own-age": { password: "hash", minDays: "0", maxDays: "99999" },
  });
  expect(machine.sh("grep ^vt- /etc/passwd | cut -d: -f1,7").split("\n")).toEqual([
    "vt-system:/bin/false",
    ...["vt-excepted", "vt-own-shell", "vt-regular", "vt-own-age"].map((name) => `${name}:/bin/sh`),
  ]);
  expect(machine.sh("grep -h ^root: /etc/passwd /etc/shadow")).toBe(root);
  expect(await machine.run(...all)).toEqual(all.map(() => "ok"));
});

test.skipIf(!isRoot)("a password stops ageing when it is locked, unless it has expired", async () => {
  const machine = await accountsMachine();
  machine.sh(`for name in valid expired; do useradd -p hash -K PASS_MAX_DAYS=90 vt-$name; done
    chage -d 100 vt-expired`);
  await machine.run(...["vt-valid", "vt-expired"].map((name) => a("user", { name, passwordLocked: true })));
  expect(passwordsOn(machine)).toEqual({
    "vt-valid": { password: "!hash", minDays: "0", maxDays: "" },
    "vt-expired": { password: "!hash", minDays: "0", maxDays: "90" },
  });
});

test.skipIf(!isRoot)("a run says whose password expires at once", async () => {
  const machine = await accountsMachine();
  machine.sh("useradd -p hash vt-old; useradd -p hash vt-recent; chage -d 100 vt-old");
  const [told] = await machine.details(a("users", { name: "regular", passwordMaxDays: 90 }));
  expect(told?.detail).toMatch(/vt-old: [^:]*has expired[^:]*vt-recent: password_max_days 99999 -> 90$/u);
});

test.skipIf(!isRoot)("a user without an entry in /etc/shadow does not keep a rule from the other users", async () => {
  const machine = await accountsMachine();
  machine.sh("useradd -p hash vt-usual; echo 'vt-no-shadow:*:50000:1::/:/bin/sh' >> /etc/passwd");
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
