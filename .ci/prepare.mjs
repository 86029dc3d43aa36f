/**
 * npm's `prepare`: what npm packs, or installs from a git URL, has to hold built programs and the manual. Nothing to do
 * while a checkout is made ready, which asks npm for the packages and builds afterwards.
 */
import { lstatSync, mkdirSync, readdirSync, realpathSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isInstalling, ready, root } from "./ready.mjs";

if (!isInstalling) {
  ready();
  await import("../src/packaging/manual/main.ts");
  putBackFolder();
}

/**
 * `npm install -g GIT-URL` prepares its clone with -g as well. That puts a link to the clone where the package is to be,
 * and aside, to be deleted, the folder that waits there with the packages it needs. It is put back.
 */
function putBackFolder() {
  const { npm_config_global: isGlobal, npm_config_prefix: prefix, npm_package_name: name = "" } = process.env;
  if (isGlobal !== "true" || prefix === undefined) return;
  const modules = join(prefix, "lib", "node_modules");
  const path = join(modules, name);
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  if (!isLink || realpathSync(path) !== root) return;
  const aside = readdirSync(modules).find((entry) => entry.startsWith(`.${name}-`));
  rmSync(path);
  if (aside === undefined) mkdirSync(path);
  else renameSync(join(modules, aside), path);
}
