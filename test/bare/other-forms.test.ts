/** The files for arm64 under qemu-user, and the image in namespaces, with the services of its compose file. */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { runTool } from "../../src/packaging/build.ts";
import { ownProcessor, versionIn } from "../support/built-release.ts";
import { Network } from "../support/namespaces.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { releases, requireReleases } from "./site.ts";

interface Service {
  readonly image: string;
  readonly volumes: readonly string[];
  readonly command?: readonly string[];
  readonly healthcheck?: { readonly test: readonly string[] };
}

beforeEach(requireReleases);

/** A folder with rootfs/ and config.json, as an engine would have them. */
function unpackImage(processor: string): string {
  const folder = tempFolder();
  const version = versionIn(releases.first);
  runTool(["tar", "-xf", join(releases.first, `vigosrv-${version}-image-${processor}.tar`)], folder);
  runTool(["umoci", "unpack", "--image", `.:${version.replace("+", "-")}`, "bundle"], folder);
  return join(folder, "bundle");
}

test("the single files for arm64 start, on the libraries of its image", () => {
  const bundle = unpackImage("arm64");
  const version = versionIn(releases.first);
  for (const name of ["vigo", "vigocli"]) {
    runTool(["tar", "-xzf", join(releases.first, `${name}-${version}-linux-arm64.tgz`)], bundle);
    expect(runTool(["qemu-aarch64", "-L", join(bundle, "rootfs"), name, "--version"], bundle)).toBe(`${version}\n`);
  }
});

test("any user gets to a folder that is mounted in the image, and a new volume is the server's alone", () => {
  const root = join(unpackImage(ownProcessor), "rootfs");
  expect(statSync(join(root, "srv"))).toMatchObject({ uid: 0, mode: 0o40755 });
  expect(statSync(join(root, "srv/vigo"))).toMatchObject({ uid: 1530, mode: 0o40700 });
});

test("the services of the compose file make a spanner of three, and again change nothing", async () => {
  const bundle = unpackImage(ownProcessor);
  const { process: first } = JSON.parse(readFileSync(join(bundle, "config.json"), "utf8")) as {
    process: { user: { uid: number }; args: [string, ...string[]]; cwd: string };
  };
  const compose = readFileSync(join(releases.first, "compose.yaml"), "utf8");
  type Name = "prepare" | "join" | "bolt1" | "bolt2" | "bolt3";
  const { services } = parse(compose, { merge: true }) as { services: Record<Name, Service> };
  expect(readFileSync(join(bundle, "../manifest.json"), "utf8")).toContain(`"${services.bolt1.image}"`);
  const [{ namespace, address } = expect.fail()] = new Network(1).machines;
  const { uid } = first.user;
  const container = (service: Service, command = service.command ?? first.args.slice(1)): string[] => {
    const mounts = service.volumes.map((volume) => {
      const [name = "", place = ""] = volume.split(":");
      mkdirSync(join(bundle, name), { recursive: true, mode: 0o700 });
      chownSync(join(bundle, name), uid, uid);
      return `mount --bind ${name} rootfs${place}`;
    });
    const script = `cd ${bundle}; mkdir -p rootfs/proc rootfs/dev; mount --bind -o ro rootfs rootfs
      mount -t proc none rootfs/proc; mount -t tmpfs none rootfs/dev; cp -a /dev/null rootfs/dev; ${mounts.join("; ")}
      env -i PATH=/usr/bin VIGO_HOST=${address} unshare -R rootfs -w ${first.cwd} -S ${uid} -G ${uid} "$@"; exit`;
    const apart = [`--net=/run/netns/${namespace}`, "unshare", "--mount", "--pid", "--kill-child"];
    return [...apart, "sh", "-ec", script, "sh", first.args[0], ...command];
  };
  const run = (words: string[]): string => execFileSync("nsenter", words, { encoding: "utf8", stdio: "pipe" });
  run(container(services.prepare));
  for (const bolt of [services.bolt1, services.bolt2, services.bolt3]) {
    const child = spawn("nsenter", container(bolt), { stdio: "ignore" });
    const ended = once(child, "exit");
    onTestFinished(async () => void (child.kill("SIGKILL") && (await ended)));
    const check = container(bolt, bolt.healthcheck?.test.slice(1));
    await expect.poll(() => spawnSync("nsenter", check).status, { interval: 3_000 }).toBe(0);
  }
  for (const step of [services.join, services.prepare, services.join]) run(container(step));
  const status = container(services.bolt3, ["vigocli", "spanner", "bolt", "list"]);
  await expect.poll(() => run(status).match(/online/gu), { interval: 3_000 }).toHaveLength(3);
});
