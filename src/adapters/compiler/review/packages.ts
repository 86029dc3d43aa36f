/** Refuses a `version` that no package can have, such as `latest` or `1.22.*`, and unknown architectures. */
import type { Reviewer } from "./reviewer.ts";
import { debianArchitecture } from "../../../core/policy/kinds/apt-repository.ts";

/** See deb-version(7); rpm also has `_` and `^`. */
const exactVersion = /^\d[\w.+:~^-]*$/u;

export const packageVersionReviewer: Reviewer = {
  concerns: (written) => written.kind === "package" && written.version !== null,
  review: (resource) => {
    if (resource.kind !== "package" || resource.version === null || resource.ensure === "absent") return [];
    // Facts are filled in later, and may be any part of a version.
    if (exactVersion.test(resource.version.replaceAll(/\{\{.*?\}\}/gu, "0"))) return [];
    const message =
      "This has to be one exact version, such as 1.22.1-9, and no pattern, range or word. " +
      "Take it from `apt-cache madison NAME` or `dnf list --showduplicates NAME`, or leave `version` out to accept any.";
    return [{ field: ["version"], message, value: resource.version, refuses: true }];
  },
};

export const architectureReviewer: Reviewer = {
  concerns: (written) => written.kind === "apt_repository" && written.ensure === "present",
  review: (resource) => {
    const all = resource.kind === "apt_repository" ? (resource.architectures ?? []) : [];
    const message =
      "Debian has no architecture of this name. Write amd64 for x64 and x86_64, and arm64 for aarch64, or leave `architectures` out.";
    return all
      .flatMap((words) => (words.includes("{{") ? [] : words.split(" ")))
      .flatMap((value) =>
        debianArchitecture.test(value) ? [] : { field: ["architectures"], message, value, isMistake: true },
      );
  },
};
