/** Installs releases on the servers and agents of a run, and has only safety judged while they are mixed. */
import { softwareVersion } from "../../src/core/kernel/software-version.ts";
import { matchesText } from "../../src/core/pattern/glob.ts";
import type { Checker } from "../invariants/checker.ts";
import { AgentInstallation } from "../world/agent-upgrade.ts";
import type { Build } from "../world/build.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import type { ReleaseName, ReleaseSettings } from "../world/release-names.ts";
import type { Installer, SimWorld } from "../world/world.ts";
import { buildsOf } from "./builds.ts";
import { isAboutSafety } from "./safety.ts";

/** Without the commit, on which no simulation may depend. */
const ownRelease = softwareVersion.replace(/\+.*/u, "");

/** How long the first run of a new agent takes, when its bolt upgrades it. */
const trialUs = 2_000_000;

/** Gives each server, and each agent that is yet to come, the release that it begins with. */
export function mixReleases({ bolts, agents }: ReleaseSettings, world: SimWorld, checker: Checker): void {
  const builds = buildsOf(world, checker);
  const buildOf = (release: ReleaseName): Build => (release === "current" ? builds.current : builds.earlier);
  const versionOf = (release: ReleaseName): string => (release === "current" ? ownRelease : release);
  let newcomers = agents;
  const installer: Installer = {
    installServer(server, release) {
      if (server.installed === buildOf(release)) return false;
      server.installed = buildOf(release);
      server.config = { ...server.config, softwareVersion: versionOf(release) };
      return true;
    },
    installAgent(envoy, release) {
      if (envoy.installed === buildOf(release)) return false;
      envoy.installed = buildOf(release);
      envoy.installation = new AgentInstallation(versionOf(release), "works", trialUs);
      return true;
    },
    upgradeNewcomers() {
      newcomers = undefined;
    },
    isMixed: () => world.processes.some(isBehind) || world.envoys.some(isBehind),
  };
  world.installer = installer;
  for (const server of world.processes)
    installer.installServer(server, bolts.each[server.name]?.release ?? bolts.release ?? "current");
  world.onNewEnvoy = (envoy) => {
    const own = Object.entries(newcomers?.each ?? {}).find(([pattern]) => matchesText(pattern, envoy.hostname));
    installer.installAgent(envoy, own?.[1].release ?? newcomers?.release ?? "current");
  };
  checker.precondition = (oracle, concern) =>
    !installer.isMixed() ||
    checker.judges(`${oracle} a finding while releases are mixed`, isAboutSafety(oracle, concern));
}

function isBehind(one: SimProcess | SimEnvoy): boolean {
  return one.installed.release !== "current" || (one.isUp() && one.build.release !== "current");
}
