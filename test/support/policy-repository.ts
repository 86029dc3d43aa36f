/** A real git repository with a policy in stacks/, and the clones that CI jobs make of it. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { tempFolder } from "./temp-folder.ts";

/** Without the settings of whoever runs the tests. */
export const gitEnvironment = { PATH: process.env["PATH"], GIT_CONFIG_NOSYSTEM: "1" };

export class PolicyRepository {
  readonly top = tempFolder();
  readonly stacks = join(this.top, "stacks");

  static with(files: Readonly<Record<string, string>>): PolicyRepository {
    const repository = new PolicyRepository();
    repository.git("init", "--template=");
    repository.commit(files);
    return repository;
  }

  git(...args: string[]): string {
    const all = ["-C", this.top, "-c", "user.name=Dana", "-c", "user.email=dana@example.com", ...args];
    return execFileSync("git", all, { env: gitEnvironment, encoding: "utf8", stdio: "pipe" }).trim();
  }

  head(): string {
    return this.git("rev-parse", "HEAD");
  }

  /** The paths are below stacks/. */
  write(files: Readonly<Record<string, string>>): void {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.stacks, path)), { recursive: true });
      writeFileSync(join(this.stacks, path), text);
    }
  }

  commit(files: Readonly<Record<string, string>>, subject = "a change"): this {
    this.write(files);
    this.git("add", "--all");
    this.git("commit", "--allow-empty", "--message", subject);
    return this;
  }

  revert(commit: string): this {
    this.git("revert", "--no-edit", commit);
    return this;
  }

  /** It lacks all later commits. */
  clone(...options: string[]): PolicyRepository {
    const clone = new PolicyRepository();
    clone.git("clone", "--template=", ...options, `file://${this.top}`, ".");
    return clone;
  }
}
