/** Writes the files that describe a release: its licenses, its bill of materials (CycloneDX), and its checksums. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { put, runTool, type Build } from "./build.ts";
import { nodeVersion } from "./pinned.ts";
import { ownNode } from "./single-file.ts";

interface Locked {
  readonly version: string;
  readonly license?: string;
  readonly integrity: string;
}

type Component = Readonly<Record<string, unknown>> & { readonly "bom-ref": string };

const atomicTerms = `libatomic

Copyright Free Software Foundation, Inc. It is under the GNU General Public License, version 3 or later, with the GCC
Runtime Library Exception 3.1. The file is unchanged from Debian's package libatomic1, whose source is the package gcc.
`;

export function makeLicenses(build: Build): void {
  const node = readFileSync(join(ownNode(build), "LICENSE"), "utf8");
  const libraries = readFileSync(join(build.run, "LICENSES"), "utf8");
  put(
    join(build.out, "LICENSES"),
    [libraries, `Node.js ${nodeVersion}\n\n${node}`, atomicTerms].join(`\n${"-".repeat(80)}\n\n`),
  );
}

/** `debianPackages` are the paths of the Debian packages in the images. */
export function makeSbom(build: Build, debianPackages: readonly string[]): void {
  const { version, time } = build;
  const node = {
    type: "platform",
    name: "node",
    version: nodeVersion,
    purl: `pkg:generic/node@${nodeVersion}`,
    cpe: `cpe:2.3:a:nodejs:node.js:${nodeVersion}:*:*:*:*:*:*:*`,
    licenses: [{ expression: "MIT" }],
  };
  const carried = [node, ...librariesOf(build)].map((one) => ({ "bom-ref": one.purl, ...one }));
  const inImage = debianComponents(debianPackages);
  const product = { "bom-ref": "vigo-spanner", type: "application", name: "vigo-spanner", version };
  const refsOf = (some: readonly Component[]): string[] => [...new Set(some.map((one) => one["bom-ref"]))];
  // The product depends on Node, the libraries and the image's operating system, and that system on its packages.
  const [system, ...packages] = refsOf(inImage);
  const content = {
    metadata: { timestamp: time.toISOString(), component: product },
    components: [...new Map([...carried, ...inImage].map((one) => [one["bom-ref"], one])).values()],
    dependencies: [
      { ref: product["bom-ref"], dependsOn: refsOf([...carried, ...inImage.slice(0, 1)]) },
      ...(system === undefined ? [] : [{ ref: system, dependsOn: packages }]),
    ],
  };
  const serialNumber = serialNumberOf(content);
  const sbom = { bomFormat: "CycloneDX", specVersion: "1.5", serialNumber, version: 1, ...content };
  put(join(build.out, "sbom.cdx.json"), `${JSON.stringify(sbom, null, 2)}\n`);
}

export function makeChecksums({ out }: Build): void {
  put(join(out, "SHA256SUMS"), runTool(["sha256sum", ...readdirSync(out).sort()], out));
}

/** The libraries that are bundled into the programs; the lockfile also lists compilers and test tools. */
function librariesOf({ checkout, run }: Build): { readonly purl: string }[] {
  const lock = readFileSync(join(checkout, "package-lock.json"), "utf8");
  const joined = readFileSync(join(run, "LIBRARIES"), "utf8").split("\n");
  return Object.entries((JSON.parse(lock) as { packages: Record<string, Locked> }).packages)
    .filter(([folder]) => folder !== "" && joined.includes(folder))
    .map(([folder, { version, license, integrity }]) => {
      const name = folder.replace(/.*node_modules\//u, "");
      return {
        type: "library",
        name,
        version,
        purl: `pkg:npm/${name.replace("@", "%40")}@${version}`,
        licenses: license === undefined ? [] : [{ expression: license }],
        hashes: [{ alg: "SHA-512", content: Buffer.from(integrity.replace("sha512-", ""), "base64").toString("hex") }],
      };
    });
}

/** The operating system, followed by its packages. Scanners ignore packages whose system is not listed. */
function debianComponents(files: readonly string[]): Component[] {
  const base = files.find((file) => basename(file).startsWith("base-files_"));
  if (base === undefined) return [];
  const osRelease = runTool(["sh", "-c", 'dpkg-deb --fsys-tarfile "$0" | tar -xO ./usr/lib/os-release', base]);
  const valueOf = (key: string): string | undefined => new RegExp(`^${key}="?([\\w.-]+)`, "mu").exec(osRelease)?.[1];
  // Debian's testing has no number yet.
  const name = valueOf("ID") ?? "debian";
  const version = valueOf("VERSION_ID") ?? valueOf("VERSION_CODENAME") ?? "sid";
  const system = { "bom-ref": `${name}-${version}`, type: "operating-system", name, version };
  return [system, ...files.map((file) => debianComponent(file, name, system["bom-ref"]))];
}

/**
 * Describes one Debian package. Security advisories name source packages, such as glibc for libc6, so that name is
 * given twice: the scanner Grype reads it from the purl, and Trivy from the properties.
 */
function debianComponent(file: string, vendor: string, distro: string): Component {
  const fields = ["Package", "Version", "Architecture", "source:Package", "source:Version"];
  const shown = runTool([
    "dpkg-deb",
    `--showformat=${fields.map((field) => `\${${field}}`).join(" ")}`,
    "--show",
    file,
  ]);
  const [name = "", version = "", arch = "", source = "", sourceVersion = ""] = shown.split(" ");
  const upstream = sourceVersion === version ? source : `${source}@${sourceVersion}`;
  const qualifiers = new URLSearchParams({ arch, distro, upstream }).toString();
  const purl = `pkg:deb/${vendor}/${name}@${encodeURIComponent(version)}?${qualifiers}`;
  const properties = [
    { name: "aquasecurity:trivy:SrcName", value: source },
    { name: "aquasecurity:trivy:SrcVersion", value: sourceVersion },
  ];
  const description = "In the image; its license is below /usr/share/doc.";
  return { "bom-ref": purl, type: "library", name, version, purl, description, properties };
}

/** A UUID of version 8 (RFC 9562) made of the content, so that two builds of one commit stay equal. */
function serialNumberOf(content: object): string {
  const hex = createHash("sha256").update(JSON.stringify(content)).digest("hex");
  return hex.replace(/^(.{8})(.{4})(.{3})(.{3})(.{12}).*/u, "urn:uuid:$1-$2-8$3-8$4-$5");
}
