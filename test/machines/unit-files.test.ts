/** Changed unit files, templates, sockets and start limits under a real systemd. */
import { expect, test } from "vitest";
import { a } from "../support/apply-catalog.ts";
import { SystemdMachine, canRunSystemd } from "../support/systemd-machine.ts";

const folder = "/etc/systemd/system";
const install = "[Install]\nWantedBy=multi-user.target\n";
/** A run watches a forking service for one second only. */
const daemon = (seconds: number): string =>
  `[Service]\nType=forking\nExecStart=\nExecStart=/bin/sh -c 'sleep ${seconds} &'\nExecReload=/bin/true\n`;
const job = (word: string): string => `[Service]\nType=oneshot\nExecStart=\nExecStart=/bin/echo ${word}\n`;
const service = (name: string, says: object = {}) => a("service", { name, ...says });
const unitFile = (name: string, content: string, ...notified: string[]) =>
  a("file", { path: `${folder}/${name}`, content, notify: notified.map((one) => `service ${one}`) });

/** The units lie where a package would put them. */
async function machineWith(units: Readonly<Record<string, string>>, script: string) {
  const machine = await SystemdMachine.start();
  const sh = (text: string, ...words: string[]): string => machine.ask("sh", "-c", `exec 2>&1; ${text}`, ...words);
  for (const [name, text] of Object.entries(units)) sh(`printf %s "$0" > /lib/systemd/system/${name}`, text);
  sh(`mkdir /run/vigo-state; systemctl daemon-reload; ${script}`);
  return { machine, sh };
}

test.skipIf(!canRunSystemd)("a service that would reload restarts when its unit or a drop-in changes", async () => {
  const units = { "web-app@.service": daemon(1001), "other.service": daemon(2001) };
  const { machine, sh } = await machineWith(units, `systemctl start web-app@a other; mkdir ${folder}/web-.service.d`);
  const running = (): string => sh("ps -o cmd= -C sleep | grep 100");
  const services = ["other", "web-app@a"].map((name) => service(name, { reload: true }));
  const told = [expect.stringMatching(/^changed/u), "changed: reload", "changed: restart"];
  const own = unitFile("web-app@.service", daemon(1002), "other", "web-app@a");
  for (const dryRun of [true, false]) expect(machine.apply([own, ...services], dryRun)).toEqual(told);
  expect(running()).toBe("sleep 1002");
  machine.apply([unitFile("web-.service.d/x.conf", daemon(1003), "web-app@a"), ...services], false, 60, "keep");
  expect(running()).toBe("sleep 1003");
  machine.apply([], false, 60, "undo");
  expect(running()).toBe("sleep 1002");
  const edit = a("command", { run: `sed -i s/1002/1004/ ${own.path}`, notify: own.notify });
  expect(machine.apply([edit, ...services])).toEqual(told);
  expect(running()).toBe("sleep 1004");
});

test.skipIf(!canRunSystemd)("a timer gets the new command of its job, whoever has changed it", async () => {
  const units = { "job.service": job("one"), "job.timer": "[Timer]\nOnActiveSec=1d\n" };
  const { machine, sh } = await machineWith(units, "systemctl start job.timer");
  const word = (): string | undefined => /echo (\w+)/u.exec(sh("systemctl show -p ExecStart job"))?.[1];
  expect(machine.apply([unitFile("job.service", job("two"), "job"), service("job")])[1]).toBe("ok");
  expect(word()).toBe("two");
  machine.apply([unitFile("job.service", job("three"))], false, 60, "keep");
  expect(word()).toBe("three");
  machine.apply([], false, 60, "undo");
  expect(word()).toBe("two");
  sh(`sed -i s/two/four/ ${folder}/job.service`);
  const kept = [
    service("job.timer", { notify: ["command command"] }),
    service("job"),
    a("command", { refreshOnly: true }),
  ];
  for (const dryRun of [true, false])
    expect(machine.apply(kept, dryRun)).toEqual(["changed: daemon-reload", "ok", "ok"]);
  expect(word()).toBe("four");
});

test.skipIf(!canRunSystemd)(
  "templates, missing units and those enabled until the next boot settle in one run",
  async () => {
    const names = ["on", "off", "gone", "many@", "few@"];
    const { machine, sh } = await machineWith(
      {
        ...Object.fromEntries(names.map((name) => [`${name}.service`, daemon(1000) + install])),
        "made.service": job(""),
      },
      `systemctl enable --runtime on off; systemctl enable --now gone few@a; systemctl add-wants --runtime basic.target made
    systemctl mask --runtime many@.service; rm /lib/systemd/system/gone.service`,
    );
    const off = { running: false, enabled: false };
    const kept = [
      service("on", { enabled: true }),
      service("made", { enabled: true }),
      ...["off", "gone", "nowhere"].map((name) => service(name, off)),
      service("many@.service", { ...off, masked: true }),
      service("few@", { enabled: false }),
    ];
    expect(machine.apply(kept)).toEqual([
      "changed: enable",
      "ok",
      "changed: disable",
      "changed: stop",
      "ok",
      "changed: mask",
      "ok",
    ]);
    expect(machine.apply(kept)).toEqual(kept.map(() => "ok"));
    expect(sh("echo $(systemctl is-enabled on off many@a)")).toBe("enabled disabled masked");
    const templates = [
      service("many@.service", { masked: false }),
      service("many@", { running: true }),
      service("few@", { running: false }),
      service("few@.service", { enabled: true }),
      service("on@.service", { masked: true }),
    ];
    expect(machine.apply(templates)).toEqual([
      "changed: unmask",
      expect.stringMatching(/^failed: SERVICE_NAME: A template cannot run/u),
      expect.stringMatching(/^ok: its instances .*: few@a.service$/u),
      expect.stringMatching(/^failed: SERVICE_INDIRECT/u),
      "changed: mask",
    ]);
  },
);

test.skipIf(!canRunSystemd)("a socket gets its new address while its service runs", async () => {
  const socket = (name: string): string => `[Socket]\nListenStream=/run/${name}\n`;
  const { machine, sh } = await machineWith(
    { "app.socket": socket("old"), "app.service": daemon(1000) },
    "systemctl start app.socket; systemctl start app",
  );
  expect(machine.apply([unitFile("app.socket", socket("new"), "app.socket"), service("app.socket")])[1]).toBe(
    "changed: restart",
  );
  expect(sh("echo $(ls /run/new; systemctl is-active app.socket app)")).toBe("/run/new active active");
});

test.skipIf(!canRunSystemd)("units that systemd calls changed after every reload come to rest", async () => {
  const { machine, sh } = await machineWith(
    { "app.service": daemon(1000), "off.service": job("") },
    `cd ${folder}; mkdir app.service.d off.service.d; echo [Unit] > off.service.d/a.conf
    ln -s /nowhere app.service.d/a.conf; systemctl start app`,
  );
  const kept = [service("app", { reload: true }), service("off", { masked: true })];
  machine.apply(kept);
  expect(machine.apply(kept)).toEqual(["ok", "ok"]);
  const after = (run: string) => machine.apply([a("command", { run, notify: ["service app"] }), ...kept])[1];
  expect(after("true")).toBe("changed: reload");
  expect(after("sed -i s/1000/1001/ /lib/systemd/system/app.service")).toBe("changed: restart");
  sh(`echo [Unit] > ${folder}/app.service.d/b.conf`);
  expect(machine.apply(kept)).toEqual(["changed: daemon-reload", "ok"]);
});

test.skipIf(!canRunSystemd)("a unit that is enabled behind its mask is unmasked and disabled in one run", async () => {
  const units = { "app.service": job("") + install };
  const { machine, sh } = await machineWith(units, "systemctl enable app; systemctl mask app");
  machine.apply([service("app", { masked: false, enabled: false })]);
  expect(sh("systemctl is-enabled app || true")).toBe("disabled");
});
