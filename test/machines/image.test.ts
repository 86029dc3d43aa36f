/** The bootstrap line without a token builds an image, on machines with disks of their own and a real systemd. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { agentUnit, tokenFileUnit } from "../../src/programs/admin-api/bootstrap/agent-unit.ts";
import { installCommand } from "../../src/programs/admin-api/bootstrap/bootstrap-script.ts";
import { shellOf } from "../support/built-release.ts";
import { MachineDisk } from "../support/machine-disk.ts";
import { order } from "../support/pair.ts";
import { policyFolder } from "../support/policy-folder.ts";
import { canRunSystemd } from "../support/systemd-machine.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"], interval: "1s", multicast: "off", checkin: "5m" });
const groupToken = (): Promise<string> => tokenOf(server("east"), "{id}.web.east.example.com");
const wait = `vigo status --wait --timeout ${waitTimeoutMs / 1_000}s`;
const activity = "systemctl is-active vigo.service vigo.path || true";

/** A disk with the line in /srv/install, and with a Node that only root can change. */
function diskWithLine(): MachineDisk {
  const disk = new MachineDisk();
  const line = installCommand(server("east").url, server("east").pin()).replace(/--token$/u, '"$@"');
  disk.write("/srv/install", `#!/bin/sh\nPATH=/srv:$PATH\n${line}\n`, 0o755);
  cpSync(process.execPath, disk.path("/srv/node"));
  return disk;
}

test.skipIf(!canRunSystemd)(
  "an image gets the package's units, and its copies enroll from their token files",
  async () => {
    const policy = policyFolder([{ file: "/srv/role", content: "web" }]);
    cpSync(policy, join(server("east").dataDir, "stacks"), { recursive: true });
    await order(server("east"), "config publish --yes");
    const image = diskWithLine();
    const builder = await image.boot();
    const build = shellOf(builder);
    // As in a chroot, no systemd is seen to run.
    build(`printf 'ID=rocky\\n' > /etc/os-release; export https_proxy=http://builder:secret@127.0.0.1:1 no_proxy='*'
    unshare --mount sh -ec 'mount -t tmpfs none /run; /srv/install'`);
    const units = `${agentUnit('"/opt/vigo/bin/vigo" run --log-format json')}${tokenFileUnit()}`;
    expect(build("cd /etc/systemd/system; cat vigo.service vigo.path")).toBe(units.trim());
    expect(build("test ! -e /etc/vigo/proxy.env; ls -A /var/lib/vigo")).toBe("");
    await builder.switchOff();

    const early = image.copy();
    early.write("/var/lib/vigo/enroll.conf", await groupToken(), 0o600);
    expect(shellOf(await early.boot())(`${wait}; cat /srv/role`)).toMatch(/ephemeral.*\nweb$/su);

    const late = shellOf(await image.boot());
    expect(late(activity)).toBe("inactive\nactive");
    expect(late("/srv/install")).toContain("starts once that file is there");
    expect(late(`echo ${await groupToken()} > /var/lib/vigo/enroll.conf; ${wait}; cat /srv/role`)).toMatch(/\nweb$/u);
    const name = late("vigo status -o name");
    expect(late("/srv/install; systemctl is-active vigo")).toContain(`enrolled already, as ${name}`);
    expect(late("mkdir -p /var/lib/cloud/data; echo i-2 > /var/lib/cloud/data/instance-id; /srv/install")).toContain(
      "Warning: This disk is a copy",
    );
    expect(late(`systemctl --quiet disable --now vigo; ${activity}`)).toBe("inactive\ninactive");
    expect(late(`vigo enroll --new-key --token ${await groupToken()}`)).toContain("Next: systemctl start vigo");
  },
);

test.skipIf(!canRunSystemd)(
  "the units follow --state, and a line without it leaves an enrolled service alone",
  async () => {
    const sh = shellOf(await diskWithLine().boot());
    const state = "'/srv/../srv/my state[1]'";
    sh(`/srv/install --state ${state}; echo ${await groupToken()} > ${state}/enroll.conf; ${wait} --state ${state}`);
    expect(sh("/srv/install || echo $?")).toMatch(/another state directory.*my state\[1\]\n2$/u);
    // Release 0.3.0 wrote a service without conditions, and no other unit.
    sh(
      "cd /etc/systemd/system; rm vigo.path; sed -i '/^Condition/d; /vigo.path/d' vigo.service; systemctl daemon-reload",
    );
    sh(`/srv/install --state ${state}; test -f /etc/systemd/system/vigo.path`);
    expect(sh("systemctl is-active vigo")).toBe("active");
  },
);
