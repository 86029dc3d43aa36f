/** What is inside a release: its licenses, its bill of materials (CycloneDX), and the checksums of its files. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { put, runTool } from "./build.ts";
import type { Build } from "./build.ts";
import { nodeVersion } from "./pinned.ts";
import { ownNode } from "./single-file.ts";

interface Locked {
  readonly version: string;
  readonly license?: string;
  readonly integrity: string;
}

export function makeLicenses(build: Build): void {
  const node = readFileSync(join(ownNode(build), "LICENSE"), "utf8");
  const libraries = readFileSync(join(build.run, "LICENSES"), "utf8");
  put(join(build.out, "LICENSES"), `${libraries}\n${"-".repeat(80)}\n\nNode.js ${nodeVersion}\n\n${node}`);
}

/** `debianPackages`: paths of those in the images. */
export function makeSbom(build: Build, debianPackages: readonly string[]): void {
  const { version, time } = build;
  const node = {
    ...{ type: "platform", name: "node", version: nodeVersion, purl: `pkg:generic/node@${nodeVersion}` },
    ...{ cpe: `cpe:2.3:a:nodejs:node.js:${nodeVersion}:*:*:*:*:*:*:*`, licenses: [{ expression: "MIT" }] },
  };
  const all = [node, ...librariesOf(build), ...debianPackages.map(debianComponent)];
  const sbom = {
    ...{ bomFormat: "CycloneDX", specVersion: "1.5", version: 1 },
    metadata: { timestamp: time.toISOString(), component: { type: "application", name: "vigo-spanner", version } },
    components: [...new Map(all.map((one) => [one.purl, one])).values()],
  };
  put(join(build.out, "sbom.cdx.json"), `${JSON.stringify(sbom, null, 2)}\n`);
}

export function makeChecksums({ out }: Build): void {
  put(join(out, "SHA256SUMS"), runTool(["sha256sum", ...readdirSync(out).sort()], out));
}

/** Those that the bundlers joined in; the lockfile also has compilers and test tools. */
function librariesOf({ checkout, run }: Build): { readonly purl: string }[] {
  const lock = readFileSync(join(checkout, "package-lock.json"), "utf8");
  const joined = readFileSync(join(run, "LIBRARIES"), "utf8").split("\n");
  return Object.entries((JSON.parse(lock) as { packages: Record<string, Locked> }).packages)
    .filter(([folder]) => folder !== "" && joined.includes(folder))
    .map(([folder, { version, license, integrity }]) => {
      const name = folder.replace(/.*node_modules\//u, "");
      return {
        ...{ type: "library", name, version, purl: `pkg:npm/${name.replace("@", "%40")}@${version}` },
        licenses: license === undefined ? [] : [{ expression: license }],
        hashes: [{ alg: "SHA-512", content: Buffer.from(integrity.replace("sha512-", ""), "base64").toString("hex") }],
      };
    });
}

function debianComponent(file: string): Record<string, string> & { readonly purl: string } {
  const fields = runTool(["dpkg-deb", `--showformat=\${Package} \${Version} \${Architecture}`, "--show", file]);
  const [name = "", version = "", architecture = ""] = fields.split(" ");
  const purl = `pkg:deb/debian/${name}@${encodeURIComponent(version)}?arch=${architecture}`;
  return { type: "library", name, version, purl, description: "In the image; its license is below /usr/share/doc." };
}
