/** Makes the Debian packages `vigosrv`, `vigo` and `vigocli`. Their installation scripts are in the folder `debian`. */
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import type { Processor } from "../programs/admin-api/bootstrap/agent-files.ts";
import { agentUnit, tokenFileUnit } from "../programs/admin-api/bootstrap/agent-unit.ts";
import { architectures, programFolders, put, runTool, sourceText, type Build, type Program } from "./build.ts";
import { putLibatomic } from "./carried-node.ts";
import { completionScript } from "./completion-scripts.ts";
import { helpTree } from "./help-tree.ts";
import { manPage } from "./man-page.ts";
import { manualPath } from "./manual/manual.ts";
import { putServer, serverPrograms } from "./server-tree.ts";

type Package = "vigosrv" | "vigo" | "vigocli";

/** The files of shell functions that a package's scripts are made of, and the scripts that it has. */
const withUnits = { shared: ["debian/units.sh"], steps: ["postinst", "prerm", "postrm"] };
const scripts = {
  vigosrv: withUnits,
  vigo: { ...withUnits, steps: ["preinst", ...withUnits.steps] },
  vigocli: { shared: [], steps: ["preinst", "postinst", "postrm"] },
};

/** Writes the files that are the same for all processors. It must run before the packages are made. */
export async function preparePackages(build: Build): Promise<void> {
  const server = sharedFolder(build, "vigosrv");
  const agent = sharedFolder(build, "vigo");
  const units = "usr/lib/systemd/system";
  put(join(agent, units, "vigo.path"), tokenFileUnit());
  put(join(agent, units, "vigo.service"), agentUnit("/usr/bin/vigo run --log-format json"));
  for (const unit of ["vigosrv.service", "vigosrv-backup.service", "vigosrv-backup.timer"])
    put(join(server, units, unit), sourceText(build, `debian/vigosrv/${unit}`));
  for (const name of ["alerts.yml", "dashboard.json"])
    put(join(server, "usr/share/vigosrv", name), sourceText(build, `monitoring/${name}`));
  put(join(server, "usr/share/vigosrv/server.yaml"), sourceText(build, "debian/vigosrv/server.yaml"));
  for (const name of ["README.md", "docs"]) {
    cpSync(join(build.checkout, name), join(server, "usr/share/doc/vigosrv", name), { recursive: true });
  }
  // The checkout's copy may be stale. Each package gets that of the release.
  rmSync(join(server, "usr/share/doc/vigosrv", manualPath), { force: true });
  await putHelp(build, "vigo", agent);
  await putHelp(build, "vigocli", sharedFolder(build, "vigocli"));
  for (const program of serverPrograms) await putHelp(build, program, server);
}

export function makeServerDeb(build: Build, processor: Processor): void {
  makePackage(build, "vigosrv", processor, (root) => putServer(build, processor, root));
}

export function makeAgentDeb(build: Build, processor: Processor, singleFile: string): void {
  makePackage(build, "vigo", processor, (root) => {
    cpSync(singleFile, join(root, "usr/bin/vigo"));
    putLibatomic(build, processor, join(root, "usr/lib/vigo"));
  });
}

export function makeCliDeb(build: Build, processor: Processor, singleFile: string): void {
  makePackage(build, "vigocli", processor, (root) => {
    cpSync(singleFile, join(root, "usr/lib/vigocli/vigocli"));
    putLibatomic(build, processor, join(root, "usr/lib/vigocli"));
    put(join(root, "usr/bin/vigocli"), sourceText(build, "debian/vigocli/launcher"), 0o755);
  });
}

function sharedFolder({ work }: Build, name: Package): string {
  return join(work, `${name}-all`);
}

async function putHelp(build: Build, program: Program, root: string): Promise<void> {
  const tree = await helpTree(build.run, program);
  put(join(root, `usr/share/man/man1/${program}.1.gz`), gzipSync(manPage(build, program, tree), { level: 9 }));
  const places = [
    ["bash", `bash-completion/completions/${program}`],
    ["zsh", `zsh/vendor-completions/_${program}`],
    ["fish", `fish/vendor_completions.d/${program}.fish`],
  ] as const;
  for (const [shell, path] of places) {
    const script = tree[0]?.commands.includes("completion")
      ? runTool([process.execPath, join(build.run, programFolders[program], "main.js"), "completion", shell])
      : completionScript(shell, program, tree);
    put(join(root, "usr/share", path), script);
  }
}

/** What Debian asks of every package: its terms, a changelog, and the reasons for what lintian objects to. */
function putDocuments(build: Build, name: Package, root: string): void {
  const documents = join(root, "usr/share/doc", name);
  const terms =
    "Vigo Spanner is marked UNLICENSED: its owner has not chosen terms yet.\nWhat it carries has the terms below.";
  put(join(documents, "copyright"), `${terms}\n\n${readFileSync(join(build.out, "LICENSES"), "utf8")}`);
  const changelog = [
    `${name} (${build.version}) stable; urgency=medium`,
    "  * NEWS.gz, beside this file, says what each release adds and changes.",
    ` -- ${build.maintainer}  ${build.time.toUTCString().replace("GMT", "+0000")}\n`,
  ];
  put(join(documents, "changelog.gz"), gzipSync(changelog.join("\n\n"), { level: 9 }));
  put(join(documents, "NEWS.gz"), gzipSync(readFileSync(join(build.checkout, "docs/CHANGELOG.md")), { level: 9 }));
  const overrides = ["debian", ...(name === "vigocli" ? ["debian/vigocli"] : [])];
  const reasons = overrides.map((folder) => sourceText(build, `${folder}/lintian-overrides`));
  put(join(root, "usr/share/lintian/overrides", name), reasons.join(""));
}

function makePackage(build: Build, name: Package, processor: Processor, fill: (root: string) => void): void {
  const architecture = architectures[processor];
  const root = join(build.work, `${name}_${architecture}`);
  cpSync(sharedFolder(build, name), root, { recursive: true });
  putDocuments(build, name, root);
  cpSync(join(build.out, "manual.html"), join(root, "usr/share/doc", name, "manual.html"));
  fill(root);
  const sizes = runTool(["find", root, "-type", "f", "-printf", "%s "]).split(" ");
  const fields = [
    `Package: ${name}`,
    `Version: ${build.version}`,
    `Architecture: ${architecture}`,
    `Maintainer: ${build.maintainer}`,
    `Installed-Size: ${sizes.reduce((sum, size) => sum + Math.ceil(Number(size) / 1_024), 0)}`,
  ];
  put(join(root, "DEBIAN/control"), [...fields, sourceText(build, `debian/${name}/control`)].join("\n"));
  const sums = "find usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum";
  put(join(root, "DEBIAN/md5sums"), runTool(["sh", "-c", sums], root));
  const functions = [...scripts[name].shared, `debian/${name}/steps.sh`].map((path) => sourceText(build, path));
  for (const step of scripts[name].steps) {
    const script = [`#!/bin/sh\nset -e\nname=${name}\n`, ...functions, `${step} "$@"\n`];
    put(join(root, "DEBIAN", step), script.join("\n"), 0o755);
  }
  runTool(["chmod", "-R", "u=rwX,go=rX,g-s", root]);
  runTool([
    "env",
    `SOURCE_DATE_EPOCH=${build.time.getTime() / 1_000}`,
    "dpkg-deb",
    "--root-owner-group",
    // Debian's tools take zstd only from Debian 12 on, and its archive not at all.
    ...(build.quick ? ["-Zgzip", "-z1"] : ["-Zxz", "-z3"]),
    "--build",
    root,
    build.out,
  ]);
  rmSync(root, { recursive: true });
}
