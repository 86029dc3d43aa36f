/** Makes the files of a release. They appear together, or not at all. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { agentFileName, type Processor } from "../programs/admin-api/bootstrap/agent-files.ts";
import { makeAgentPackage } from "../programs/server/agent-package.ts";
import { makeAptRepository } from "./apt-repository.ts";
import { buildFailed, put, runTool, type Build } from "./build.ts";
import { basePackages } from "./base-packages.ts";
import { makeChecksums, makeLicenses, makeSbom } from "./contents.ts";
import { makeAgentDeb, makeCliDeb, makeServerDeb, preparePackages } from "./debian-package.ts";
import { makeCompose, makeImage } from "./image.ts";
import { manualHtml, manualPath } from "./manual/manual.ts";
import { pinned } from "./pinned.ts";
import { findSigningKey, putKeyring, sign, trySigning, type SigningKey } from "./signing.ts";
import { makeSingleFile } from "./single-file.ts";

/** The parts that can be left out. The agents are always built, because servers carry them. */
export const parts = ["vigocli", "deb", "image", "npm"] as const;

const checksumsSignature = "SHA256SUMS.asc";

export interface ReleaseOptions extends Pick<Build, "checkout" | "run" | "cache" | "out" | "quick"> {
  readonly processors: readonly Processor[];
  readonly parts: readonly (typeof parts)[number][];
  /** A private key of gpg, by any name that gpg takes. */
  readonly sign?: string;
  readonly onStep: (step: string) => void;
}

/** Rejects with `Refused` BUILD_FAILED, and with the system's errors. */
export async function makeRelease(options: ReleaseOptions): Promise<void> {
  requireReplaceable(options.out);
  if (options.parts.includes("deb")) runTool(["dpkg-deb", "--version"], "/", "build on Debian, or name other --parts");
  if (options.parts.includes("image")) runTool(["umoci", "--version"], "/", "apt install umoci, or name other --parts");
  const key = options.sign === undefined ? null : findSigningKey(options.sign);
  mkdirSync(dirname(options.out), { recursive: true });
  using temporary = mkdtempDisposableSync(`${options.out}.new-`);
  const work = temporary.path;
  // The programs are copied, because a checkout builds them anew whenever a source changes.
  const run = join(work, "run");
  const out = join(work, "out");
  cpSync(options.run, run, { recursive: true });
  put(join(work, "package.json"), '{ "type": "module" }');
  const version = readFileSync(join(run, "VERSION"), "utf8").trim();
  await makeFiles({ ...options, run, out, work, version, time: timeOf(version), maintainer: maintainerOf(key) }, key);
  requireReplaceable(options.out);
  rmSync(options.out, { recursive: true, force: true });
  renameSync(out, options.out);
}

async function makeFiles(build: Build & ReleaseOptions, key: SigningKey | null): Promise<void> {
  const { processors, onStep } = build;
  const forEach = (part: (typeof parts)[number], make: (processor: Processor) => unknown): void => {
    for (const processor of build.parts.includes(part) ? processors : []) {
      onStep(`${part} for ${processor}`);
      make(processor);
    }
  };
  if (key !== null) trySigning(build, key);
  // Downloads come first, so that a machine without internet fails at once.
  onStep(`downloads that are not in ${build.cache}`);
  for (const processor of processors) pinned(build.cache, `node-linux-${processor}`);
  const fromDebian = processors.flatMap((processor) => basePackages(build, processor));
  const hasImage = build.parts.includes("image");
  makeSbom(build, hasImage ? fromDebian : []);
  makeLicenses(build);
  put(join(build.out, "manual.html"), manualHtml(build.checkout, build.run));
  if (build.parts.includes("npm")) makeNpmPackage(build);
  if (build.parts.includes("deb")) await preparePackages(build);
  put(join(build.out, agentFileName(build.version, "script")), (await makeAgentPackage(build.run)).bytes);
  for (const processor of processors) {
    onStep(`vigo for ${processor}`);
    const file = makeSingleFile(build, "vigo", processor);
    if (build.parts.includes("deb")) makeAgentDeb(build, processor, file);
  }
  forEach("vigocli", (processor) => {
    const file = makeSingleFile(build, "vigocli", processor);
    if (build.parts.includes("deb")) makeCliDeb(build, processor, file);
  });
  forEach("deb", (processor) => makeServerDeb(build, processor));
  forEach("image", (processor) => makeImage(build, processor));
  if (hasImage) makeCompose(build);
  if (key === null) return makeChecksums(build);
  onStep(`signatures of ${key.owner}`);
  putKeyring(build, key);
  if (build.parts.includes("deb")) makeAptRepository(build, key);
  makeChecksums(build);
  sign(build.out, key, "--detach-sign", "SHA256SUMS", checksumsSignature);
}

/** Whom Debian's usual variables name, else the owner of the key. The last resort is an address that cannot exist. */
function maintainerOf(key: SigningKey | null): string {
  const { DEBFULLNAME = "Vigo Spanner", DEBEMAIL = "" } = process.env;
  if (DEBEMAIL !== "") return DEBEMAIL.endsWith(">") ? DEBEMAIL : `${DEBFULLNAME} <${DEBEMAIL}>`;
  return key?.owner.endsWith(">") === true ? key.owner : `${DEBFULLNAME} <nobody@vigo.invalid>`;
}

function makeNpmPackage({ checkout, work, out, version }: Build): void {
  cpSync(join(out, "manual.html"), join(checkout, manualPath));
  const name = runTool(["npm", "pack", "--silent", "--ignore-scripts", "--pack-destination", work], checkout).trim();
  renameSync(join(work, name), join(out, `vigo-spanner-${version}.tgz`));
}

/** The output folder is deleted, so this throws `Refused` if it holds anything but the files of an earlier release. */
function requireReplaceable(out: string): void {
  const names = existsSync(out) ? readdirSync(out) : [];
  const isRelease = names.includes("SHA256SUMS") && names.includes("sbom.cdx.json");
  const listed = isRelease
    ? ["SHA256SUMS", checksumsSignature, ...readFileSync(join(out, "SHA256SUMS"), "utf8").split(/\s+/u)]
    : [];
  const other = names.find((name) => !listed.includes(name));
  if (other !== undefined)
    throw buildFailed(`${out} holds ${other}, which belongs to no release.`, "name another --out");
}

/** The time of the commit, as the version has it. Sources without git have none, and get a fixed date. */
function timeOf(version: string): Date {
  const digits = /\+(\d{14})/u.exec(version)?.[1] ?? "20000101000000";
  return new Date(digits.replace(/(....)(..)(..)(..)(..)(..)/u, "$1-$2-$3T$4:$5:$6Z"));
}
