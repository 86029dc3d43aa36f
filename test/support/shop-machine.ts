/**
 * A made-up shop for a machine to keep: packages with scripts, dependencies and a trigger, files, and services. Each
 * round wants nearly all of it otherwise than the round before.
 */
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import type { MachineDisk } from "./machine-disk.ts";

const pages = 40;
/** Real scripts take their time, and so a cut finds dpkg in each of its states. */
const script = "#!/bin/sh\nsleep 0.03\n";

interface Offer {
  readonly name: string;
  readonly version: string;
  readonly depends?: string;
  readonly files?: Readonly<Record<string, string>>;
}

const offers: readonly Offer[] = [
  {
    name: "shop-index",
    version: "1",
    files: {
      "DEBIAN/triggers": "interest-noawait /usr/share/shop\n",
      "DEBIAN/postinst": `${script}sleep 0.1\ncat /usr/share/shop/*/0 > /srv/index\n`,
    },
  },
  ...["0", "1"].flatMap((turn) => [
    { name: `shop-lib${turn}`, version: "1" },
    { name: `shop-theme${turn}`, version: "1", depends: `shop-lib${turn}` },
    {
      name: "shop",
      version: `1.${turn}`,
      depends: "shop-index",
      files: { "lib/systemd/system/shop.service": unitOf("shop") },
    },
  ]),
];

/** A service that shows in /run which settings it was started with. */
function unitOf(name: string): string {
  const start = `ExecStart=/bin/sh -c 'cp /etc/shop/settings /run/${name}.started; sleep infinity &'`;
  return `[Service]\nType=forking\n${start}\n[Install]\nWantedBy=multi-user.target\n`;
}

/** Gives the machine a source with the packages, and no list of it yet. */
export function offerShop(disk: MachineDisk): void {
  disk.write("/srv/packages/Packages", offers.map((offer) => build(offer, disk)).join("\n"));
  disk.write("/etc/apt/sources.list", "deb [trusted=yes] copy:/srv/packages ./\n");
}

/** Returns the entry of the package in the list of its source. */
function build({ name, version, depends, files }: Offer, disk: MachineDisk): string {
  const folder = `/srv/packages/${name}_${version}`;
  const control = `Package: ${name}\nVersion: ${version}\nArchitecture: all\nMaintainer: Nobody <nobody@example.com>
${depends === undefined ? "" : `Depends: ${depends}\n`}Description: made for a test\n`;
  for (const step of ["preinst", "postinst", "prerm", "postrm"]) disk.write(`${folder}/DEBIAN/${step}`, script, 0o755);
  for (let at = 0; at < pages; at++) disk.write(`${folder}/usr/share/shop/${name}/${at}`, `${name}=${version}\n`);
  for (const [path, text] of Object.entries({ ...files, "DEBIAN/control": control }))
    disk.write(`${folder}/${path}`, text);
  execFileSync("dpkg-deb", ["-Znone", "-b", disk.path(folder)], { stdio: "pipe" });
  const bytes = readFileSync(disk.path(`${folder}.deb`));
  return `${control}Filename: ./${name}_${version}.deb\nSize: ${bytes.length}\nSHA256: ${hash("sha256", bytes)}\n`;
}

/** The resources of a round, as in a configcrate. The first one tells that its run has begun. */
export function shopResources(round: number): readonly object[] {
  const turn = round % 2;
  const other = 1 - (round % 2);
  const content = `round ${round}\n`;
  return [
    { file: `/srv/begun-${round}`, content },
    { package: `shop-theme${other}`, ensure: "absent" },
    { package: `shop-lib${other}`, ensure: "absent" },
    { package: "shop", version: `1.${turn}` },
    { package: `shop-theme${turn}` },
    { directory: "/etc/shop/pages" },
    { file: "/etc/shop/settings", content, check: "grep -q round %s", notify: ["service shop", "command cache"] },
    ...Array.from({ length: pages }, (_, at) => ({ file: `/etc/shop/pages/${at}`, content })),
    { line: `round ${round}`, in: "/etc/shop/lines", replaces: "round" },
    { command: "cache", run: "sleep 0.1; cp /etc/shop/settings /srv/cache", refresh_only: true },
    { file: "/etc/systemd/system/mailer.service", content: unitOf("mailer") },
    { service: "mailer", running: turn === 1, enabled: turn === 1 },
    { service: "shop", running: true, enabled: true },
  ];
}

/** Questions for a shell on the machine, with what they print once it is as the round wants. */
export function shopFacts(round: number): Readonly<Record<string, string>> {
  const turn = round % 2;
  const packages = ["shop-index=1", `shop-lib${turn}=1`, `shop-theme${turn}=1`, `shop=1.${turn}`].join("\n");
  return {
    "dpkg --audit; dpkg --verify; ls /var/lib/dpkg/updates; apt-get -qq check": "",
    "cat /usr/share/shop/*/* | sort -u": packages,
    "sort /srv/index": packages,
    "cat /etc/shop/pages/* /etc/shop/lines /srv/cache /run/shop.started | uniq -c": `${pages + 3} round ${round}`,
    "systemctl is-active shop mailer": `active\n${turn === 1 ? "active" : "inactive"}`,
    "systemctl is-enabled shop mailer": `enabled\n${turn === 1 ? "enabled" : "disabled"}`,
    "find /etc/shop /usr/share/shop /var/lib/vigo -name '.*' -o -name '*.dpkg-*' -o -name owed": "",
  };
}
