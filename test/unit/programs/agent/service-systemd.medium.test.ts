/** Services under a real systemd. */
import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { bootstrapScript } from "../../../../src/programs/admin-api/bootstrap/bootstrap-script.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import { a } from "../../../support/apply-catalog.ts";
import { SystemdMachine, canRunSystemd } from "../../../support/systemd-machine.ts";

const unitPath = (name: string): string => `/etc/systemd/system/${name}.service`;
const unit = (start: string, more = ""): string =>
  `[Unit]\nDefaultDependencies=no\n[Service]\n${more}ExecStart=${start}\n[Install]\nWantedBy=multi-user.target\n`;
const service = (says: object) => a("service", { name: "probe", ...says });
const sleeper = (seconds: number) =>
  a("file", { path: unitPath("probe"), content: unit(`/bin/sleep ${seconds}`), notify: ["service probe"] });

test.skipIf(!canRunSystemd)("a service is started, enabled, restarted by what it is of, and stopped", async () => {
  const machine = await SystemdMachine.start();
  const state = (): string => `${machine.ask("systemctl", "is-active", "probe")} ${invocation()}`;
  const invocation = (): string => machine.ask("systemctl", "show", "--property=InvocationID", "--value", "probe");
  const kept = service({ running: true, enabled: true, dependsOn: [`file ${unitPath("probe")}`] });

  const [, foreseen] = machine.apply([sleeper(1_000), kept], true);
  expect(foreseen).toMatch(/^unknown: a real run changes \/etc\/systemd first/);
  expect(machine.apply([sleeper(1_000), kept])[1]).toBe("changed: enable; start");
  const started = state();
  expect(started).toMatch(/^active [0-9a-f]{32}$/);
  expect(machine.ask("systemctl", "is-enabled", "probe")).toBe("enabled");
  expect(machine.apply([sleeper(1_000), kept])).toEqual(["ok", "ok"]);
  expect(state()).toBe(started);

  // Another unit file is taken up, and the service runs by it.
  expect(machine.apply([sleeper(2_000), kept])).toEqual(["changed: content +1 -1 lines", "changed: restart"]);
  expect(state()).not.toBe(started);
  expect(machine.ask("systemctl", "show", "--property=ExecStart", "probe")).toContain("sleep 2000");

  machine.ask("systemctl", "stop", "probe");
  expect(machine.apply([sleeper(2_000), kept])).toEqual(["ok", "changed: start"]);
  // What is left out stays as it is; a service that does not run is not restarted.
  expect(machine.apply([service({ running: false })])).toEqual(["changed: stop"]);
  expect(machine.apply([sleeper(3_000), service({})])[1]).toBe("ok");
  expect(machine.apply([service({ enabled: false })])).toEqual(["changed: disable"]);
  expect(machine.apply([service({ running: false, enabled: false })])).toEqual(["ok"]);
});

test.skipIf(!canRunSystemd)("a service that a guarded version added is stopped before its unit goes", async () => {
  const machine = await SystemdMachine.start();
  machine.ask("mkdir", "/run/vigo-state");
  machine.apply([sleeper(1_000), service({ running: true, enabled: true })], false, 60, "keep");
  const [stopped, removed, ...rest] = machine.apply([], false, 60, "undo");
  expect([stopped, removed, ...rest]).toEqual([
    "changed: disable; stop",
    expect.stringContaining("probe.service is removed"),
  ]);
  expect(machine.apply([], false, 60, "undo")).toEqual([]);
});

test.skipIf(!canRunSystemd)("what systemd cannot do is told with a code, and the run goes on", async () => {
  const machine = await SystemdMachine.start();
  const write = (name: string, content: string) => a("file", { path: unitPath(name), content });
  const told = machine.apply([
    write("broken", unit("/bin/false", "Type=oneshot\n")),
    write("static", "[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=/bin/sleep 1000\n"),
    write("indirect", "[Service]\nExecStart=/bin/true\n[Install]\nAlso=broken.service\n"),
    a("symlink", { path: unitPath("masked"), target: "/dev/null" }),
    a("service", { name: "broken", running: true }),
    a("service", { name: "static", enabled: true }),
    a("service", { name: "indirect", enabled: true }),
    a("service", { name: "indirect.service", enabled: false }),
    a("service", { name: "masked", running: true }),
    a("service", { name: "masked.service", running: false }),
    a("service", { name: "nowhere", running: true }),
    a("service", { name: "static.service", running: true }),
  ]);
  expect(told.slice(4).map((one) => one.split(":").slice(0, 2).join(":"))).toEqual([
    "failed: SERVICE_FAILED",
    "failed: SERVICE_STATIC",
    "failed: SERVICE_INDIRECT",
    "ok",
    "failed: SERVICE_MASKED",
    "ok",
    "failed: SERVICE_UNKNOWN",
    "changed: start",
  ]);
  expect(told[4]).toMatch(/systemctl start failed: it exited with code 1\b.*Job for broken\.service failed/su);
});

test.skipIf(!canRunSystemd)(
  "a service that ends as soon as it is started has failed, also while systemd tries again",
  async () => {
    const machine = await SystemdMachine.start();
    const kept = [
      a("file", { path: unitPath("ends"), content: unit("/bin/false") }),
      a("file", { path: unitPath("loops"), content: unit("/bin/false", "Restart=always\nRestartSec=30\n") }),
      a("service", { name: "ends", running: true }),
      a("service", { name: "loops", running: true }),
    ];
    machine.apply(kept);
    await setTimeout(1_000);
    const again = machine.apply(kept).slice(2);
    expect(again.map((told) => told.split(":")[0])).toEqual(["failed", "failed"]);
  },
);

test.skipIf(!canRunSystemd)("what a command left in the background outlives a restart of the agent", async () => {
  const machine = await SystemdMachine.start();
  const script = bootstrapScript({ url: "https://east:8443", tlsPin: "ab", version: "1", files: [] });
  const killMode = required(/^KillMode=.*$/mu.exec(script)?.[0], "the unit of the agent says it");
  const begin = "test -e /run/begun || { touch /run/begun; setsid sleep 4242 & }; exec sleep 1000";
  const agent = a("file", { path: unitPath("agent"), content: unit(`/bin/sh -c '${begin}'`, `${killMode}\n`) });
  machine.apply([agent, a("service", { name: "agent", running: true })]);
  const left = (): string => machine.ask("sh", "-c", "pgrep -fx 'sleep 4242' || echo none");
  await expect.poll(left).not.toBe("none");
  machine.ask("systemctl", "restart", "agent");
  expect(left()).not.toBe("none");
});

test.skipIf(!canRunSystemd)(
  "a service that did its work and rests until systemd starts it again is as it should be",
  async () => {
    const machine = await SystemdMachine.start();
    const unit = `[Unit]\nDefaultDependencies=no\n[Service]\nRestart=always\nRestartSec=300\nExecStart=/bin/sleep 3\n`;
    const kept = [
      a("file", { path: "/etc/systemd/system/rests.service", content: unit }),
      a("service", { name: "rests", running: true }),
    ];
    expect(machine.apply(kept)[1]).toBe("changed: start");
    const shown = (): string => machine.ask("systemctl", "show", "--property=ActiveState,SubState,Result", "rests");
    await expect.poll(shown).toContain("SubState=auto-restart");
    expect(shown()).toContain("Result=success");
    expect(machine.apply(kept)).toEqual(["ok", "ok"]);
  },
);

test.skipIf(!canRunSystemd)(
  "a one-shot service runs once, again when it is refreshed, and again after it has failed",
  async () => {
    const machine = await SystemdMachine.start();
    const job = (command: string, more = "") =>
      a("file", {
        path: unitPath("job"),
        content: unit(`/bin/sh -c 'echo >> /run/ran; ${command}'`, `Type=oneshot\n${more}`),
        notify: ["service job"],
      });
    const kept = a("service", { name: "job", running: true });
    const ran = (): number => machine.ask("cat", "-n", "/run/ran").split("\n").length;
    expect(machine.apply([job("true"), kept])[1]).toBe("changed: start");
    // Systemd has forgotten the unit by now, as nothing refers to it.
    expect([...machine.apply([job("true"), kept]), ran()]).toEqual(["ok", "ok", 1]);
    expect(machine.apply([job("exit 0"), kept])[1]).toBe("changed: restart");
    expect(machine.apply([job("exit 0"), kept])).toEqual(["ok", "ok"]);
    // Left as it is, it is not run for a change.
    expect(machine.apply([job(":"), a("service", { name: "job" })])[1]).toBe("ok");
    expect(ran()).toBe(2);
    for (const file of ["changed", "ok"]) {
      const told = machine.apply([job("exit 3"), kept]);
      expect(told).toEqual([expect.stringContaining(file), expect.stringMatching(/^failed: SERVICE_FAILED: /)]);
    }
    expect(machine.apply([job("true"), kept])[1]).toBe("changed: restart");
    // With this it counts as running until someone stops it.
    expect(machine.apply([job("true", "RemainAfterExit=yes\n"), kept])[1]).toMatch(/^changed: (?:re)?start$/);
    machine.ask("systemctl", "stop", "job");
    expect(machine.apply([kept])).toEqual(["changed: start"]);
    expect(machine.apply([kept])).toEqual(["ok"]);
  },
);

test.skipIf(!canRunSystemd)(
  "RS-101 a service is started, but not restarted, while what notifies it fails",
  async () => {
    const machine = await SystemdMachine.start();
    const notify = ["service pair"];
    const pair = (key: string, check: string) => [
      a("file", { path: unitPath("pair"), content: unit("/bin/sleep 600", "Type=exec\n") }),
      a("file", { path: "/run/pair.key", content: key, notify }),
      a("file", { path: "/run/pair.crt", check: `${check} %s`, notify }),
      a("service", { name: "pair", running: true }),
    ];
    const owed = "its refresh is postponed, since file /run/pair.crt failed";
    expect(machine.apply(pair("one", "false"))[3]).toBe(`changed: start; ${owed}`);
    expect(machine.apply(pair("two", "false"))[3]).toBe(`skipped: ${owed}`);
    expect(machine.apply(pair("two", "true"))[3]).toBe("changed: restart");
  },
);

test.skipIf(!canRunSystemd)("a service that ends some seconds after each start has failed, in every run", async () => {
  const machine = await SystemdMachine.start();
  const weak = (name: string, end: string, more: string) =>
    a("file", { path: unitPath(name), content: unit(`/bin/sh -c 'sleep 2; ${end}'`, more) });
  const kept = [
    weak("again", "exit 1", "Restart=always\nRestartSec=1\n"),
    weak("once", "exit 1", ""),
    weak("well", "exit 0", ""),
    ...["again", "once", "well"].map((name) => a("service", { name, running: true })),
  ];
  for (const file of ["changed", "ok"]) {
    const [first, , , again, once, well] = machine.apply(kept);
    expect(first).toContain(file);
    for (const told of [again, once])
      expect(told).toMatch(/^failed: SERVICE_FAILED: .* stopped unexpectedly right after/);
    expect(well).toMatch(/^failed: SERVICE_FAILED: .* it ended without an error, or .* needs `Type=oneshot`/);
  }
});

test.skipIf(!canRunSystemd)("another name of a service means the service, also while it is disabled", async () => {
  const machine = await SystemdMachine.start();
  const content = `${unit("/bin/sleep 1000")}Alias=first.service other.service\n`;
  const file = a("file", { path: unitPath("real"), content });
  const other = (says: object) => a("service", { name: "other", ...says });
  const isEnabled = (): string => machine.ask("sh", "-c", "systemctl is-enabled real || true");
  expect(machine.apply([file, other({ enabled: false })])[1]).toBe("ok");
  expect(machine.apply([other({ enabled: true, running: true })])).toEqual(["changed: enable; start"]);
  expect([...machine.apply([other({ enabled: true, running: true })]), isEnabled()]).toEqual(["ok", "enabled"]);
  expect(machine.apply([other({ enabled: false, running: false })])).toEqual(["changed: disable; stop"]);
  expect([...machine.apply([other({ enabled: false, running: false })]), isEnabled()]).toEqual(["ok", "disabled"]);
  expect(machine.apply([a("service", { name: "othe.", enabled: true })])[0]).toMatch(/^failed: SERVICE_UNKNOWN/);
});

test.skipIf(!canRunSystemd)("a long job goes on, once, and what depends on it waits", async () => {
  const machine = await SystemdMachine.start();
  const work = "/bin/sh -c 'echo ran >> /run/ran; until test -e /run/go; do sleep 0.2; done'";
  machine.apply([a("file", { path: unitPath("job"), content: unit(work, "Type=oneshot\n") })]);
  const kept = [
    a("service", { name: "job", running: true }),
    a("file", { path: "/run/after", dependsOn: ["service job"] }),
  ];
  const waiting = [expect.stringMatching(/^skipped: its job is still running/u), expect.stringMatching(/^skipped/u)];
  expect(machine.apply(kept, false, 5)).toEqual(waiting);
  expect(machine.apply(kept)).toEqual(waiting);
  machine.ask("touch", "/run/go");
  await expect.poll(() => machine.ask("systemctl", "show", "--value", "-p", "ActiveState", "job")).toBe("inactive");
  expect(machine.apply(kept)).toEqual(["ok", expect.stringMatching(/^changed/u)]);
  expect(machine.ask("cat", "/run/ran")).toBe("ran");
});

test.skipIf(!canRunSystemd)(
  "a service that keeps ending has failed, however soon systemd starts it again",
  async () => {
    const machine = await SystemdMachine.start();
    const content = unit("/bin/sh -c 'sleep 3; exit 1'", "Restart=always\nRestartSec=0\n");
    const kept = [a("file", { path: unitPath("weak"), content }), a("service", { name: "weak", running: true })];
    for (const run of [1, 2]) expect(machine.apply(kept)[1], `run ${run}`).toMatch(/^failed: SERVICE_FAILED/u);
  },
);

test.skipIf(!canRunSystemd)(
  "a refresh reloads where the unit can, and a service that dies of it has failed",
  async () => {
    const machine = await SystemdMachine.start();
    const names = { probe: "/bin/touch /run/reloaded", plain: "", frail: "/bin/kill -9 $MAINPID" };
    const all = (content: string) =>
      Object.keys(names).flatMap((name) => [
        a("file", { path: `/run/${name}`, content, notify: [`service ${name}`] }),
        service({ name, reload: true }),
      ]);
    for (const [name, reload] of Object.entries(names)) {
      const text = unit("/bin/sh -c 'sleep 1000 &'", `Type=forking\nExecReload=${reload}\n`);
      machine.ask("sh", "-c", `printf %s "$0" > ${unitPath(name)}; systemctl start ${name}`, text);
    }
    const invocation = (): string => machine.ask("systemctl", "show", "--property=InvocationID", "probe");
    const before = invocation();
    expect(machine.apply(all("new")).filter((_, at) => at % 2 === 1)).toEqual([
      "changed: reload",
      "changed: restart",
      expect.stringMatching(/^failed: SERVICE_FAILED/),
    ]);
    expect(invocation()).toEqual(before);
    expect(machine.ask("ls", "/run/reloaded")).toBe("/run/reloaded");
  },
);

test.skipIf(!canRunSystemd)("a service is masked, also before it is there, and a guard lifts that again", async () => {
  const machine = await SystemdMachine.start();
  const install = `mkdir /run/vigo-state; printf %s "$0" > /lib/systemd/system/probe.service; systemctl enable --now probe 2>&1`;
  machine.ask("sh", "-c", install, unit("/bin/sh -c 'sleep 1000 &'", "Type=forking\n"));
  const off = [service({ masked: true, running: false, enabled: false }), service({ name: "later", masked: true })];
  expect(machine.apply(off, false, 60, "keep")).toEqual(["changed: disable; stop; mask", "changed: mask"]);
  expect(machine.apply(off)).toEqual(["ok", "ok"]);
  expect(machine.apply([], false, 60, "undo")).toEqual(["changed: unmask; enable; start", "changed: unmask"]);
  machine.ask("sh", "-c", "systemctl mask --runtime probe 2>&1");
  const on = service({ masked: false, running: true });
  expect(machine.apply([on])).toEqual(["changed: unmask"]);
  expect(machine.apply([on])).toEqual(["ok"]);
});

test.skipIf(!canRunSystemd)("masking another name of a target leaves the target itself usable", async () => {
  const machine = await SystemdMachine.start();
  const install = `mkdir /run/vigo-state; cd /lib/systemd/system; echo [Unit] > real.target; ln -s real.target keys.target
    systemctl daemon-reload`;
  machine.ask("sh", "-c", install);
  const masks = (): string => machine.ask("find", "/etc/systemd/system", "-lname", "/dev/null", "-printf", "%f ");
  const off = [service({ name: "keys.target", masked: true })];
  expect(machine.apply(off, false, 60, "keep")).toEqual(["changed: mask"]);
  expect(masks()).toBe("keys.target");
  expect(machine.apply(off)).toEqual(["ok"]);
  expect(machine.apply([], false, 60, "undo")).toEqual(["changed: unmask"]);
  expect(masks()).toBe("");

  const enable = "cd /etc/systemd/system; ln -s /lib/systemd/system/real.target keys.target; echo [Unit] > own.target";
  machine.ask("sh", "-c", enable);
  const told = machine.apply([...off, service({ name: "own.target", masked: true })]);
  expect(told).toEqual(["changed: mask", expect.stringMatching(/^failed: SERVICE_FAILED/u)]);
  expect(masks()).toBe("keys.target");
});

test.skipIf(!canRunSystemd)("a reload fails if the service says so in its status, as HAProxy does", async () => {
  const machine = await SystemdMachine.start();
  const reload = `ExecReload=/bin/sh -c 'systemd-notify --status="$$(cat /run/status)"'`;
  const text = unit("/bin/sh -c 'sleep 1000 &'", `Type=forking\nNotifyAccess=all\n${reload}\n`);
  machine.ask("sh", "-c", `printf %s "$0" > ${unitPath("probe")}; systemctl start probe`, text);
  const reloadWith = (content: string) =>
    machine.apply([
      a("file", { path: "/run/status", content, notify: ["service probe"] }),
      service({ reload: true }),
    ])[1];
  expect(reloadWith("Reload failed!")).toMatch(/^failed: SERVICE_FAILED/u);
  expect(reloadWith("Ready.")).toBe("changed: reload");
});

test.skipIf(!canRunSystemd)(
  "a failed service is told with its exit code and its new log, without secrets",
  async () => {
    const machine = await SystemdMachine.start();
    const sockets =
      "ListenStream=/run/systemd/journal/stdout\nListenDatagram=/run/systemd/journal/socket\nPassCredentials=yes";
    const journald = unit("/lib/systemd/systemd-journald", "Type=notify\nStandardOutput=null\n");
    // journald cannot tell the unit of a line whose writer has exited, so the shell writes all of them.
    const script = "for n in $(seq 30); do echo $n; done; echo bad password hunter2hunter2; sleep 0.5; exit 3";
    const told = machine.apply([
      a("file", { path: "/etc/systemd/journald.conf", content: "[Journal]\nStorage=volatile\nReadKMsg=no\nAudit=\n" }),
      a("file", {
        path: "/etc/systemd/system/systemd-journald.socket",
        content: `[Unit]\nDefaultDependencies=no\n[Socket]\n${sockets}\n`,
      }),
      a("file", { path: unitPath("systemd-journald"), content: journald }),
      service({ name: "systemd-journald", running: true }),
      a("file", { path: unitPath("ends"), content: unit("/bin/sh /run/fail") }),
      a("file", { path: unitPath("job"), content: unit("/bin/sh /run/fail", "Type=oneshot\n") }),
      a("file", {
        path: unitPath("probe"),
        content: unit("/bin/echo older", "Type=oneshot\nRemainAfterExit=yes\nExecReload=/bin/sh /run/fail\n"),
      }),
      service({ running: true }),
    ]);
    expect(told.join("\n")).not.toContain("failed");
    const [, ends, job, reloaded] = machine.apply([
      a("file", { path: "/run/fail", content: script, secrets: ["hunter2hunter2"], notify: ["service probe"] }),
      service({ name: "ends", running: true }),
      service({ name: "job", running: true }),
      service({ reload: true }),
    ]);
    for (const one of [ends, job]) expect(one).toContain("Its program exited with code 3.");
    for (const one of [ends, job, reloaded])
      expect(one).toMatch(/\[11 earlier lines left out\]\n12\n.*\nbad password \(secret\)$/su);
  },
);
